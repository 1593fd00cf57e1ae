//! How foca's messages and members are written: an address as long as an IPv4 address and a port, all numbers in full.
use bytes::{Buf, BufMut};
use foca::{Codec, Header, Incarnation, Member, Message, State};

use crate::Id;

#[derive(Debug)]
pub struct Short;

impl std::fmt::Display for Short {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("no space, or a message cut short")
    }
}

impl std::error::Error for Short {}

pub struct Wire;

fn put_id(buf: &mut impl BufMut, id: &Id) {
    buf.put_u32(id.0);
    buf.put_u16(id.1);
}

fn get_id(buf: &mut impl Buf) -> Id {
    Id(buf.get_u32(), buf.get_u16())
}

impl Codec<Id> for Wire {
    type Error = Short;

    fn encode_header(&mut self, header: &Header<Id>, mut buf: impl BufMut) -> Result<(), Short> {
        if buf.remaining_mut() < 22 {
            return Err(Short);
        }
        put_id(&mut buf, &header.src);
        buf.put_u16(header.src_incarnation);
        put_id(&mut buf, &header.dst);
        let mut third = |tag: u8, id: &Id, number: u8| {
            buf.put_u8(tag);
            put_id(&mut buf, id);
            buf.put_u8(number);
        };
        match &header.message {
            Message::PingReq { target, probe_number } => third(2, target, *probe_number),
            Message::IndirectPing { origin, probe_number } => third(3, origin, *probe_number),
            Message::IndirectAck { target, probe_number } => third(4, target, *probe_number),
            Message::ForwardedAck { origin, probe_number } => third(5, origin, *probe_number),
            Message::Ping(number) => buf.put_slice(&[0, *number]),
            Message::Ack(number) => buf.put_slice(&[1, *number]),
            Message::Announce => buf.put_u8(6),
            Message::Feed => buf.put_u8(7),
            Message::Gossip => buf.put_u8(8),
            Message::Broadcast => buf.put_u8(9),
            Message::TurnUndead => buf.put_u8(10),
        }
        Ok(())
    }

    fn decode_header(&mut self, mut buf: impl Buf) -> Result<Header<Id>, Short> {
        if buf.remaining() < 15 {
            return Err(Short);
        }
        let src = get_id(&mut buf);
        let src_incarnation: Incarnation = buf.get_u16();
        let dst = get_id(&mut buf);
        let tag = buf.get_u8();
        let needed = match tag {
            0 | 1 => 1,
            2..=5 => 7,
            _ => 0,
        };
        if buf.remaining() < needed {
            return Err(Short);
        }
        let message = match tag {
            0 => Message::Ping(buf.get_u8()),
            1 => Message::Ack(buf.get_u8()),
            2 => Message::PingReq { target: get_id(&mut buf), probe_number: buf.get_u8() },
            3 => Message::IndirectPing { origin: get_id(&mut buf), probe_number: buf.get_u8() },
            4 => Message::IndirectAck { target: get_id(&mut buf), probe_number: buf.get_u8() },
            5 => Message::ForwardedAck { origin: get_id(&mut buf), probe_number: buf.get_u8() },
            6 => Message::Announce,
            7 => Message::Feed,
            8 => Message::Gossip,
            9 => Message::Broadcast,
            10 => Message::TurnUndead,
            _ => return Err(Short),
        };
        Ok(Header { src, src_incarnation, dst, message })
    }

    fn encode_member(&mut self, member: &Member<Id>, mut buf: impl BufMut) -> Result<(), Short> {
        if buf.remaining_mut() < 9 {
            return Err(Short);
        }
        put_id(&mut buf, member.id());
        buf.put_u16(member.incarnation());
        buf.put_u8(member.state() as u8);
        Ok(())
    }

    fn decode_member(&mut self, mut buf: impl Buf) -> Result<Member<Id>, Short> {
        if buf.remaining() < 9 {
            return Err(Short);
        }
        let id = get_id(&mut buf);
        let incarnation = buf.get_u16();
        let state = match buf.get_u8() {
            0 => State::Alive,
            1 => State::Suspect,
            2 => State::Down,
            _ => return Err(Short),
        };
        Ok(Member::new(id, incarnation, state))
    }
}
