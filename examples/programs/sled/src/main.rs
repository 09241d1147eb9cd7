//! An adapter for sled, whose writes should be durable after `flush`.

#[path = "../../shared/protocol.rs"]
mod protocol;

use sled::{Config, Db};

fn handle(slot: &mut Option<Db>, request: &[&str]) -> protocol::Response {
    let mut words = Vec::new();
    let db = slot.as_ref().ok_or("the store is not open");
    match *request {
        ["describe"] => words.extend(["kv", "buffered"].map(String::from)),
        ["open", dir] => *slot = Some(Config::new().path(dir).open()?),
        ["close"] => {
            db?.flush()?;
            *slot = None;
        }
        ["sync"] => {
            db?.flush()?;
        }
        ["put", key, value] => {
            db?.insert(key, value)?;
        }
        ["get", key] => words.extend(db?.get(key)?.map(|value| String::from_utf8_lossy(&value).into_owned())),
        _ => return Ok(None),
    }
    Ok(Some(words))
}

fn main() -> std::io::Result<()> {
    let mut db = None;
    protocol::serve(|request| handle(&mut db, request))
}
