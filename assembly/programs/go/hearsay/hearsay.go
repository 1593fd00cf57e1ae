// Package hearsay has the calls of a node of hearsay: hand a Node to Run. Version 1 of the interface.
//
// Time, timers, random numbers and goroutines are those of Go: time.Now, time.Sleep, time.AfterFunc and math/rand follow the
// simulation. A call of the host returns when all goroutines wait.
package hearsay

import (
	"runtime"
	"syscall/js"
	"unsafe"
)

// How a message travels: alone, and perhaps lost; or in order after those before it, and never lost on the way.
const (
	Datagram = 0
	Stream   = 1
)

// Node is what a program does. Each call comes on a goroutine of its own, and may wait.
type Node interface {
	// Start is called first: the node has the number me, one of nodes. Ask for all settings here.
	Start(me, nodes int)
	// Message gets bytes that the node may keep.
	Message(from int, bytes []byte, how int)
}

// Rumor is a Node that spreads a rumor.
type Rumor interface {
	Node
	// Inform is called when the rumor begins at this node.
	Inform()
}

var host = js.Global().Get("hearsay_1")

// Run makes the node known. It does not return.
func Run(node Node) {
	var inbox []byte
	on("buffer", func(args []js.Value) any {
		inbox = make([]byte, args[0].Int()+1)
		return address(inbox)
	})
	on("start", func(args []js.Value) any {
		go node.Start(args[0].Int(), args[1].Int())
		return nil
	})
	on("message", func(args []js.Value) any {
		go node.Message(args[0].Int(), inbox[:args[2].Int()], args[3].Int())
		return nil
	})
	if rumor, is := node.(Rumor); is {
		on("inform", func([]js.Value) any {
			go rumor.Inform()
			return nil
		})
	}
	select {}
}

func on(name string, call func(args []js.Value) any) {
	host.Set(name, js.FuncOf(func(_ js.Value, args []js.Value) any { return call(args) }))
}

func address(bytes []byte) float64 { return float64(uintptr(unsafe.Pointer(&bytes[0]))) }

// pass hands bytes to a call of the host: a copy on the heap, which stays where it is.
func pass(bytes []byte, call func(at float64, length int)) {
	heap := make([]byte, len(bytes)+1)
	copy(heap, bytes)
	call(address(heap), len(bytes))
	runtime.KeepAlive(heap)
}

// Send sends bytes to another node, as a Datagram or on the Stream to it.
func Send(to int, bytes []byte, how int) {
	pass(bytes, func(at float64, length int) { host.Call("send", to, at, length, how) })
}

// Random returns 32 random bits, the same in each run of a seed.
func Random() uint32 { return uint32(host.Call("random").Float()) }

// Setting returns the value of --set name=value, or otherwise.
func Setting(name string, otherwise float64) (value float64) {
	pass([]byte(name), func(at float64, length int) { value = host.Call("setting", at, length, otherwise).Float() })
	return value
}

// Log adds a line to the log, as printing does.
func Log(text string) {
	pass([]byte(text), func(at float64, length int) { host.Call("log", at, length) })
}

// Informed reports that the node has the rumor.
func Informed() { host.Call("report", 1, 0) }

// Up reports that the node believes another one up again.
func Up(node int) { host.Call("report", 2, node) }

// Down reports that the node believes another one down.
func Down(node int) { host.Call("report", 3, node) }

// Broken reports that an invariant was violated, by its number: the trial ends.
func Broken(law int) { host.Call("report", 4, law) }

// Eventually reports to a hunt whether a liveness property holds at this node now.
func Eventually(law int, holds bool) { reportEither(5, law, holds) }

// Sometimes reports to a hunt whether something that must happen in some case happens now.
func Sometimes(law int, happens bool) { reportEither(7, law, happens) }

func reportEither(event, law int, isTrue bool) {
	if isTrue {
		event++
	}
	host.Call("report", event, law)
}
