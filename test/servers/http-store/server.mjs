// server.mjs PORT DIR MODE: a single node with keys and queues, for the requests that `engine new` writes.
// In mode `stale`, a get of a key that was overwritten returns the previous value.
import {fsyncSync, openSync, readFileSync, writeSync} from 'node:fs'
import {createServer} from 'node:http'
import {join} from 'node:path'
import {json} from 'node:stream/consumers'

const [port, dir, mode] = process.argv.slice(2)
const fd = openSync(join(dir, 'log'), 'a+')
fsyncSync(openSync(dir, 'r'))
const versions = new Map()
/** For each queue, the time at which each value is available. */
const queues = new Map()

const writes = {
  put: ({key, value}) => versions.set(key, [value, versions.get(key)?.[0]]),
  create: ({queue}) => queues.set(queue, queues.get(queue) ?? new Map()),
  publish: ({queue, value}) => queues.get(queue).set(value, 0),
  acknowledge: ({queue, deliveries}) => deliveries.map(({receipt}) => queues.get(queue).delete(receipt)),
  reject: request => request.requeue || writes.acknowledge(request),
}

const reads = {
  get({key}) {
    const [value, previous] = versions.get(key) ?? []
    return {value: mode === 'stale' && previous ? previous : value}
  },
  receive({queue, max}) {
    const available = [...queues.get(queue)].filter(([, atMs]) => atMs <= Date.now()).slice(0, max)
    for (const [value] of available) queues.get(queue).set(value, Date.now() + 1_000)
    return available.map(([value]) => ({value, receipt: value}))
  },
}

for (const line of readFileSync(fd, 'utf8').match(/.*\n/g) ?? []) {
  const [method, body] = JSON.parse(line)
  writes[method](body)
}

function respond(method, body) {
  if (method in reads) return JSON.stringify(reads[method](body))
  writes[method](body)
  writeSync(fd, `${JSON.stringify([method, body])}\n`)
  fsyncSync(fd)
  return ''
}

createServer((request, response) =>
  json(request)
    .then(body => response.end(respond(request.url.slice(1), body)))
    .catch(() => response.destroy()),
).listen(Number(port), '127.0.0.1')
