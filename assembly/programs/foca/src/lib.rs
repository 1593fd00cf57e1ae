//! foca as a node of hearsay: its runtime on one side, the calls of a node on the other. foca itself is unchanged.
use std::num::{NonZeroU32, NonZeroU8, NonZeroUsize};
use std::time::Duration;

use foca::{Config, Foca, Identity, Member, NoCustomBroadcast, Notification, PeriodicParams, Runtime, Timer};
use hearsay::{log, node, now, random, report, send, set_timer, setting, Node, Report};

mod wire;
use wire::Wire;

/// A node's number, and which of its lives this is: foca takes a node that comes back for a new one.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
struct Id(u32, u16);

impl Identity for Id {
    type Addr = u32;
    fn renew(&self) -> Option<Self> {
        Some(Id(self.0, self.1.wrapping_add(1)))
    }
    fn addr(&self) -> u32 {
        self.0
    }
    fn win_addr_conflict(&self, other: &Self) -> bool {
        self.1 > other.1
    }
}

struct HostRandom;

impl rand::RngCore for HostRandom {
    fn next_u32(&mut self) -> u32 {
        random()
    }
    fn next_u64(&mut self) -> u64 {
        u64::from(random()) << 32 | u64::from(random())
    }
    fn fill_bytes(&mut self, to: &mut [u8]) {
        for byte in to {
            *byte = random() as u8;
        }
    }
}

/// Timers that run, by the number that the host knows.
#[derive(Default)]
struct Timers {
    slots: Vec<Option<Timer<Id>>>,
    free: Vec<u32>,
}

struct Host<'a>(&'a mut Timers);

impl Runtime<Id> for Host<'_> {
    fn notify(&mut self, what: Notification<'_, Id>) {
        match what {
            Notification::MemberUp(id) => report(Report::Up(id.0)),
            Notification::MemberDown(id) => report(Report::Down(id.0)),
            _ => {}
        }
    }
    fn send_to(&mut self, to: Id, data: &[u8]) {
        send(to.0, data)
    }
    fn submit_after(&mut self, event: Timer<Id>, after: Duration) {
        let slot = self.0.free.pop().unwrap_or_else(|| {
            self.0.slots.push(None);
            self.0.slots.len() as u32 - 1
        });
        self.0.slots[slot as usize] = Some(event);
        set_timer(slot, after.as_secs_f64() * 1e6)
    }
}

struct Swim {
    foca: Foca<Id, Wire, HostRandom, NoCustomBroadcast>,
    timers: Timers,
}

/// foca's errors are of messages that it does not take: they end nothing.
fn note(outcome: Result<(), foca::Error>) {
    if let Err(error) = outcome {
        log(&error.to_string())
    }
}

/// foca's defaults for a local network, and what users change: names are those of the model `swim-basic`, times milliseconds.
fn config(nodes: u32) -> Config {
    let mut config = Config::new_lan(NonZeroU32::new(nodes).expect("a node at least"));
    let time = |name: &str, usual: Duration| {
        Duration::from_secs_f64(setting(name, (usual.as_secs_f64() * 1000.0).round()) / 1000.0)
    };
    config.probe_period = time("probeInterval", config.probe_period);
    config.probe_rtt = time("probeTimeout", config.probe_rtt);
    config.suspect_to_down_after = time("suspicion", config.suspect_to_down_after);
    let count = |name: &str, usual: usize| setting(name, usual as f64).max(1.0);
    config.num_indirect_probes =
        NonZeroUsize::new(count("indirectChecks", config.num_indirect_probes.get()) as usize).unwrap();
    config.max_transmissions =
        NonZeroU8::new(count("transmissions", config.max_transmissions.get().into()) as u8).unwrap();
    // Whether a node that is taken for down is informed of that, and comes back.
    config.notify_down_members = setting("notifyDown", f64::from(u8::from(config.notify_down_members))) != 0.0;
    let gossip = config.periodic_gossip.take().expect("foca gossips on a local network");
    let frequency = time("gossipInterval", gossip.frequency);
    config.periodic_gossip = (!frequency.is_zero()).then(|| PeriodicParams { frequency, ..gossip });
    config
}

impl Node for Swim {
    fn start(me: u32, nodes: u32) -> Self {
        // Seconds since the first start distinguish the lives of a node.
        let life = (now() / 1e6) as u16;
        let mut node = Swim { foca: Foca::new(Id(me, life), config(nodes), HostRandom, Wire), timers: Timers::default() };
        let host = Host(&mut node.timers);
        // All know each other from the start, but for who comes back.
        if life == 0 {
            let others = (0..nodes).filter(|&id| id != me).map(|id| Member::alive(Id(id, 0)));
            note(node.foca.apply_many(others, false, host));
        } else {
            note(node.foca.announce(Id(u32::from(me == 0), 0), host));
        }
        node
    }
    fn message(&mut self, _from: u32, bytes: &[u8], _how: u32) {
        note(self.foca.handle_data(bytes, Host(&mut self.timers)))
    }
    fn timer(&mut self, id: u32) {
        let event = self.timers.slots[id as usize].take().expect("a timer that was set");
        self.timers.free.push(id);
        note(self.foca.handle_timer(event, Host(&mut self.timers)))
    }
}

node!(Swim);
