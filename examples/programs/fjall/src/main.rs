//! An adapter for fjall, which writes in batches, with an fsync for each.

#[path = "../../shared/protocol.rs"]
mod protocol;

use fjall::{Database, Keyspace, KeyspaceCreateOptions, PersistMode};

struct Store {
    items: Keyspace,
    db: Database,
}

fn handle(slot: &mut Option<Store>, request: &[&str]) -> protocol::Response {
    let mut words = Vec::new();
    let store = slot.as_ref().ok_or("the store is not open");
    match *request {
        ["describe"] => words.extend(["kv", "durable"].map(String::from)),
        ["open", dir] => {
            let db = Database::builder(dir).open()?;
            let items = db.keyspace("items", KeyspaceCreateOptions::default)?;
            *slot = Some(Store { items, db });
        }
        ["close"] => *slot = None,
        ["put" | "batch", ref pairs @ ..] => {
            let Store { items, db } = store?;
            let mut batch = db.batch().durability(Some(PersistMode::SyncAll));
            for pair in pairs.chunks(2) {
                batch.insert(items, pair[0], pair[1]);
            }
            batch.commit()?;
        }
        ["get", key] => {
            let value = store?.items.get(key)?;
            words.extend(value.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()));
        }
        _ => return Ok(None),
    }
    Ok(Some(words))
}

fn main() -> std::io::Result<()> {
    let mut store = None;
    protocol::serve(|request| handle(&mut store, request))
}
