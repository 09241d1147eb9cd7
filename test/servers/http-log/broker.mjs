// broker.mjs PORT DIR MODE: a single-node log over HTTP. In mode `lossy` it drops its last records at every start.
import {fsyncSync, ftruncateSync, openSync, readFileSync, writeSync} from 'node:fs'
import {createServer} from 'node:http'
import {join} from 'node:path'
import {json} from 'node:stream/consumers'

const [port, dir, mode] = process.argv.slice(2)
const fd = openSync(join(dir, 'log'), 'a+')
fsyncSync(openSync(dir, 'r'))
const topics = new Map()

function apply({topic, partitions, partition, value}) {
  if (value !== undefined) return {offset: topics.get(topic)[partition].push(value) - 1}
  if (!topics.has(topic))
    topics.set(
      topic,
      Array.from({length: partitions}, () => []),
    )
  return {}
}

const lines = readFileSync(fd, 'utf8').match(/.*\n/g) ?? []
for (let n = 0; mode === 'lossy' && n < 10 && lines.at(-1)?.includes('"value"'); n++) lines.pop()
ftruncateSync(fd, Buffer.byteLength(lines.join('')))
fsyncSync(fd)
for (const line of lines) apply(JSON.parse(line))

function respond(path, request) {
  const log = topics.get(request.topic)?.[request.partition]
  if (path === '/read') {
    const records = log?.slice(request.from, request.from + 50).map((value, n) => ({offset: request.from + n, value}))
    return log ? {records, end: log.length} : {missing: true}
  }
  if (path === '/append' && !log) return {rejected: 'no such partition'}
  writeSync(fd, `${JSON.stringify(request)}\n`)
  fsyncSync(fd)
  return apply(request)
}

createServer((request, response) =>
  json(request).then(
    body => response.end(JSON.stringify(respond(request.url, body))),
    () => response.destroy(),
  ),
)
  .on('clientError', (error, socket) => {
    // A request in Kafka's protocol crashes the broker, so that tests notice it.
    if (error.code === 'HPE_INVALID_METHOD') throw error
    socket.destroy()
  })
  .listen(Number(port), '127.0.0.1')
