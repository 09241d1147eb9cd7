// An adapter for `chronik crash`: it reads one request per line, and prints one response for each.
// Replace Store and the calls of `db` with your library, then delete store.mjs. Log to standard error only.
import {createInterface} from 'node:readline'
import {Store} from './store.mjs'

let db

// A handler may be async. If it returns an array, those words follow "ok".
const handlers = {
  // If writes are durable only after a sync, answer "buffered" and add the request "sync".
  describe: () => ['kv', 'durable'],
  open(directory) {
    // Turn on synced writes. Lower segments to about 64 KiB, and memtables or checkpoints to 1 MiB.
    db = new Store(directory)
  },
  close: () => db.close(),
  // only kv
  put: (key, value) => db.put([key, value]),
  async get(key) {
    const value = await db.get(key)
    return value === undefined ? [] : [value]
  },
  // only log
  append: (index, ...values) => db.append(Number(index), values),
  async read() {
    const {first, values} = await db.read()
    return values.length === 0 ? [] : [first, ...values]
  },
  // only queue
  push: value => db.push(value),
  async pop() {
    const value = await db.pop()
    return value === undefined ? [] : [value]
  },
  // end only

  // The rest is optional: remove what your library lacks.
  // only kv
  delete: key => db.delete(key), // An absent key is not an error.
  batch: (...keysAndValues) => db.put(keysAndValues), // Must be atomic.
  keys: () => db.keys(),
  // only log
  async truncate(index, value) {
    await db.truncate(Number(index)) // Removes the entries from the index on.
    await db.append(Number(index), [value])
  },
  compact: index => db.compact(Number(index)), // The entries before the index may go.
  snapshot: index => db.installSnapshot(Number(index)), // Discards all entries. The next one follows the index.
  vote: (term, node) => db.setVote(Number(term), Number(node)), // Must be atomic.
  voted: () => db.vote(),
  // end only
  maintain: () => db.rewrite(), // Compaction, a checkpoint or a flush.
}

async function respond(request, ...args) {
  if (!Object.hasOwn(handlers, request)) return 'unsupported'
  try {
    const result = await handlers[request](...args)
    return Array.isArray(result) ? ['ok', ...result].join(' ') : 'ok'
  } catch (error) {
    return `error ${String(error).replaceAll('\n', ' ')}`
  }
}

for await (const line of createInterface({input: process.stdin})) console.log(await respond(...line.split(' ')))
