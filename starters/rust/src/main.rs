//! An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
//! Replace `Store` and its calls with your library, then delete store.rs. Log to standard error only.

mod store;

use std::error::Error;
use store::Store;

fn handle(slot: &mut Option<Store>, request: &[&str]) -> Result<String, Box<dyn Error>> {
    let mut response = vec!["ok".to_string()];
    let db = slot.as_mut().ok_or("the store is not open");
    match *request {
        // If writes are durable only after a sync, answer "buffered" and add the request "sync".
        ["describe"] => response.extend(["kv", "durable"].map(String::from)),
        // Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
        ["open", directory] => *slot = Some(Store::open(directory)?),
        ["close"] => *slot = None,
        // only kv
        ["put", key, value] => db?.put(&[key, value])?,
        ["get", key] => response.extend(db?.get(key)?),
        // only log
        ["append", index, ref values @ ..] => db?.append(index.parse()?, values)?,
        ["read"] => {
            let (first, values) = db?.read()?;
            if !values.is_empty() {
                response.push(first.to_string());
                response.extend(values);
            }
        }
        // only queue
        ["push", value] => db?.push(value)?,
        ["pop"] => response.extend(db?.pop()?),
        // end only

        // The rest is optional: remove what your library lacks.
        // only kv
        ["delete", key] => db?.delete(key)?, // An absent key is not an error.
        ["batch", ref pairs @ ..] => db?.put(pairs)?, // Must be atomic.
        ["keys"] => response.extend(db?.keys()?),
        // only log
        ["truncate", index, value] => {
            let (db, index) = (db?, index.parse()?);
            db.truncate(index)?; // Removes the entries from the index on.
            db.append(index, &[value])?;
        }
        ["compact", index] => db?.compact(index.parse()?)?, // The entries before the index may go.
        ["vote", term, node] => db?.set_vote(term.parse()?, node.parse()?)?, // Must be atomic.
        ["voted"] => response.extend(db?.vote()?.map(|number| number.to_string())),
        // end only
        ["maintain"] => db?.rewrite()?, // Compaction, a checkpoint or a flush.
        _ => return Ok("unsupported".into()),
    }
    Ok(response.join(" "))
}

fn main() -> std::io::Result<()> {
    let mut db = None;
    for line in std::io::stdin().lines() {
        match handle(&mut db, &line?.split(' ').collect::<Vec<_>>()) {
            Ok(response) => println!("{response}"),
            Err(error) => println!("error {}", error.to_string().replace('\n', " ")),
        }
    }
    Ok(())
}
