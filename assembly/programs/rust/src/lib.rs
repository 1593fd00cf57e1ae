//! A node of hearsay in Rust: implement [`Node`], and hand the type to [`node!`] or, where it spreads a rumor, to
//! [`rumor!`]. Times are microseconds of simulated time.

use std::cell::UnsafeCell;

mod host {
    #[link(wasm_import_module = "hearsay_1")]
    extern "C" {
        pub fn send(to: u32, at: *const u8, length: usize, how: u32);
        pub fn set_timer(id: u32, after: f64);
        pub fn now() -> f64;
        pub fn random() -> u32;
        pub fn setting(name: *const u8, length: usize, otherwise: f64) -> f64;
        pub fn report(event: u32, subject: u32);
        pub fn log(text: *const u8, length: usize);
    }
}

/// How a message travels: alone, and perhaps lost; or in order after those before it, and never lost on the way.
pub const DATAGRAM: u32 = 0;
pub const STREAM: u32 = 1;

/// What a node reports for the measures.
pub enum Report {
    /// It has the rumor.
    Informed,
    /// It believes this node up again.
    Up(u32),
    Down(u32),
    /// A violated invariant, by its number: the trial ends.
    Broken(u32),
    /// For a hunt: whether a liveness property holds at this node now.
    Eventually(u32, bool),
    /// For a hunt: whether something that must happen in some case happens now.
    Sometimes(u32, bool),
}

/// What a node does.
pub trait Node {
    /// The node with the number `me` starts, one of `nodes`. Ask for all settings here.
    fn start(me: u32, nodes: u32) -> Self;
    fn message(&mut self, from: u32, bytes: &[u8], how: u32);
    fn timer(&mut self, id: u32);
    /// The rumor begins at this node; see [`rumor!`].
    fn inform(&mut self) {}
}

pub fn send(to: u32, bytes: &[u8]) {
    unsafe { host::send(to, bytes.as_ptr(), bytes.len(), DATAGRAM) }
}
pub fn send_on_stream(to: u32, bytes: &[u8]) {
    unsafe { host::send(to, bytes.as_ptr(), bytes.len(), STREAM) }
}
/// Calls `timer(id)` once, after so many microseconds.
pub fn set_timer(id: u32, after: f64) {
    unsafe { host::set_timer(id, after) }
}
pub fn now() -> f64 {
    unsafe { host::now() }
}
pub fn random() -> u32 {
    unsafe { host::random() }
}
/// The value of `--set name=value`, or `otherwise`.
pub fn setting(name: &str, otherwise: f64) -> f64 {
    unsafe { host::setting(name.as_ptr(), name.len(), otherwise) }
}
pub fn report(what: Report) {
    let (event, subject) = match what {
        Report::Informed => (1, 0),
        Report::Up(node) => (2, node),
        Report::Down(node) => (3, node),
        Report::Broken(law) => (4, law),
        Report::Eventually(law, holds) => (5 + holds as u32, law),
        Report::Sometimes(law, happens) => (7 + happens as u32, law),
    };
    unsafe { host::report(event, subject) }
}
pub fn log(text: &str) {
    unsafe { host::log(text.as_ptr(), text.len()) }
}

/// The one node of an instance, and where its next message is written. The host makes one call at a time.
#[doc(hidden)]
pub struct Place<N>(UnsafeCell<Option<N>>, UnsafeCell<Vec<u8>>);
unsafe impl<N> Sync for Place<N> {}

#[doc(hidden)]
impl<N: Node> Place<N> {
    pub const fn new() -> Self {
        Place(UnsafeCell::new(None), UnsafeCell::new(Vec::new()))
    }
    pub fn start(&self, me: u32, nodes: u32) {
        std::panic::set_hook(Box::new(|panic| log(&panic.to_string())));
        unsafe { *self.0.get() = Some(N::start(me, nodes)) }
    }
    pub fn buffer(&self, length: usize) -> *mut u8 {
        let inbox = unsafe { &mut *self.1.get() };
        inbox.resize(length.max(1), 0);
        inbox.as_mut_ptr()
    }
    pub fn message(&self, from: u32, length: usize, how: u32) {
        let inbox = unsafe { &*self.1.get() };
        self.node().message(from, &inbox[..length], how)
    }
    #[allow(clippy::mut_from_ref)]
    pub fn node(&self) -> &mut N {
        unsafe { (*self.0.get()).as_mut().expect("start comes first") }
    }
}

/// Exports the calls of the host for a node of this type.
#[macro_export]
macro_rules! node {
    ($type:ty) => {
        static PLACE: $crate::Place<$type> = $crate::Place::new();
        #[no_mangle]
        extern "C" fn buffer(length: usize) -> *mut u8 {
            PLACE.buffer(length)
        }
        #[no_mangle]
        extern "C" fn start(me: u32, nodes: u32) {
            PLACE.start(me, nodes)
        }
        #[no_mangle]
        extern "C" fn message(from: u32, _at: *const u8, length: usize, how: u32) {
            PLACE.message(from, length, how)
        }
        #[no_mangle]
        extern "C" fn timer(id: u32) {
            $crate::Node::timer(PLACE.node(), id)
        }
    };
}

/// The same for a node that spreads a rumor.
#[macro_export]
macro_rules! rumor {
    ($type:ty) => {
        $crate::node!($type);
        #[no_mangle]
        extern "C" fn inform() {
            $crate::Node::inform(PLACE.node())
        }
    };
}
