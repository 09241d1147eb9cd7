//! An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
//! Replace `Store` and its calls with your library, then delete store.rs. Log to standard error only.

mod store;

use std::error::Error;
use std::sync::{mpsc, RwLock};
use store::Store;

static STORE: RwLock<Option<Store>> = RwLock::new(None);

fn handle(request: &[&str]) -> Result<String, Box<dyn Error>> {
    match *request {
        // Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
        ["open", directory] => *STORE.write()? = Some(Store::open(directory)?),
        ["close"] => *STORE.write()? = None,
        _ => return call(STORE.read()?.as_ref(), request),
    }
    Ok("ok".into())
}

fn call(db: Option<&Store>, request: &[&str]) -> Result<String, Box<dyn Error>> {
    let mut response = vec!["ok".to_string()];
    let db = db.ok_or("the store is not open");
    match *request {
        // If writes are durable only after a sync, answer "buffered" and add the request "sync".
        // If the library's writes need `&mut`, remove "concurrent", and take the lock of STORE for writing.
        ["describe"] => response.extend(["kv", "durable", "concurrent"].map(String::from)),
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
        ["snapshot", index] => db?.install_snapshot(index.parse()?)?, // Discards all entries.
        ["vote", term, node] => db?.set_vote(term.parse()?, node.parse()?)?, // Must be atomic.
        ["voted"] => response.extend(db?.vote()?.map(|number| number.to_string())),
        // end only
        ["maintain"] => db?.rewrite()?, // Compaction, a checkpoint or a flush.
        _ => return Ok("unsupported".into()),
    }
    Ok(response.join(" "))
}

/// Writes overlap, so each gets a thread. The responses keep the order of the requests.
fn main() -> std::io::Result<()> {
    // A receiver waits until its sender is dropped.
    let (_, mut printed) = mpsc::channel::<()>();
    // only log
    let (_, mut appended) = mpsc::channel::<()>();
    // end only
    for line in std::io::stdin().lines() {
        let line = line?;
        let name = line.split(' ').next().unwrap_or_default().to_string();
        let (done, receiver) = mpsc::channel();
        let earlier = std::mem::replace(&mut printed, receiver);
        let serve = move || {
            let result = handle(&line.split(' ').collect::<Vec<_>>());
            let _ = earlier.recv();
            match result {
                Ok(response) => println!("{response}"),
                Err(error) => println!("error {}", error.to_string().replace('\n', " ")),
            }
            drop(done);
        };
        match name.as_str() {
            "open" | "close" | "get" | "keys" | "read" | "voted" => serve(),
            // only log
            "append" => {
                // Appends must reach the library in their order.
                let (done, receiver) = mpsc::channel();
                let last_append = std::mem::replace(&mut appended, receiver);
                std::thread::spawn(move || {
                    let _ = last_append.recv();
                    serve();
                    drop(done);
                });
            }
            // end only
            _ => drop(std::thread::spawn(serve)),
        }
    }
    let _ = printed.recv();
    Ok(())
}
