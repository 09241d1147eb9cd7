//! An adapter for surrealkv, with an fsync for each commit. Its memtables are small, so that a short workload rotates
//! and compacts them.

#[path = "../../shared/protocol.rs"]
mod protocol;

use surrealkv::{Durability, Tree, TreeBuilder};

const MEMTABLE_BYTES: usize = 256 << 10;

async fn handle(slot: &mut Option<Tree>, request: &[&str]) -> protocol::Response {
    let mut words = Vec::new();
    let tree = slot.as_ref().ok_or("the store is not open");
    match *request {
        ["describe"] => words.extend(["kv", "durable"].map(String::from)),
        ["open", dir] => {
            let builder = TreeBuilder::new().with_path(dir.into());
            *slot = Some(builder.with_max_memtable_size(MEMTABLE_BYTES).build()?);
        }
        ["close"] => {
            tree?.close().await?;
            *slot = None;
        }
        ["put", key, value] => {
            let mut transaction = tree?.begin()?;
            transaction.set_durability(Durability::Immediate);
            transaction.set(key.as_bytes(), value.as_bytes())?;
            transaction.commit().await?;
        }
        ["get", key] => {
            let value = tree?.begin()?.get(key.as_bytes())?;
            words.extend(value.map(|bytes| String::from_utf8_lossy(&bytes).into_owned()));
        }
        _ => return Ok(None),
    }
    Ok(Some(words))
}

fn main() -> std::io::Result<()> {
    // On one thread, a flush happens at the same point of the workload in every run.
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    // A tree that is dropped needs the runtime.
    let _context = runtime.enter();
    let mut tree = None;
    protocol::serve(|request| {
        runtime.block_on(async {
            // Lets the background tasks do the work that the previous request has left.
            tokio::task::yield_now().await;
            handle(&mut tree, request).await
        })
    })
}
