// A one-node segmented log with a manifest. The mode `correct` follows POSIX; each other mode has one bug.
import fs from 'node:fs'
import http from 'node:http'

const [dir, port, mode] = process.argv.slice(2)
const SEGMENT_RECORDS = 60
const SEGMENTS_MAX = 4

process.on('uncaughtException', error => {
  console.error(error)
  process.exit(1)
})

const at = name => `${dir}/${name}`
const textOf = name => (fs.existsSync(at(name)) ? fs.readFileSync(at(name), 'utf8') : '')

function sync(path) {
  const fd = fs.openSync(path, 'r')
  fs.fsyncSync(fd)
  fs.closeSync(fd)
}

function syncDirectory() {
  if (mode !== 'no-directory-fsync') sync(dir)
}

function writeAll(fd, text) {
  const bytes = Buffer.from(text)
  for (let done = 0; done < bytes.length; ) done += fs.writeSync(fd, bytes, done)
}

function create(name, text, {syncs = true, flags = 'w'} = {}) {
  const fd = fs.openSync(at(name), flags)
  writeAll(fd, text)
  if (syncs) fs.fsyncSync(fd)
  fs.closeSync(fd)
}

let segments = textOf('manifest').split('\n').filter(Boolean)
let active
let written = 0
const topics = new Map()

function list(names) {
  segments = names
  if (mode === 'manifest-in-place') create('manifest', names.join('\n'))
  else {
    const flags = mode === 'stale-temporary-file' ? 'a' : 'w'
    create('manifest.tmp', `${names.join('\n')}\n`, {syncs: mode !== 'renamed-before-fsync', flags})
    fs.renameSync(at('manifest.tmp'), at('manifest'))
  }
  syncDirectory()
}

function nextName() {
  return `${String(Math.max(0, ...segments.map(name => Number.parseInt(name, 10))) + 1).padStart(6, '0')}.log`
}

function open(name) {
  if (active !== undefined) fs.closeSync(active)
  active = fs.openSync(at(name), 'a')
  written = 0
}

function roll() {
  const name = nextName()
  create(name, '')
  syncDirectory()
  list([...segments, name])
  open(name)
}

function merge() {
  const [old, name] = [segments, nextName()]
  const remove = () => old.map(one => fs.rmSync(at(one), {force: true}))
  create(name, old.map(textOf).join(''), {syncs: mode !== 'merge-not-synced'})
  syncDirectory()
  if (mode === 'deletes-first') remove()
  list([name])
  remove()
}

function apply({topic, partition, value}) {
  if (!topics.has(topic)) topics.set(topic, [])
  if (value === undefined) return undefined
  topics.get(topic)[partition] ??= []
  return topics.get(topic)[partition].push(value) - 1
}

/** Returns the length of the valid records at the start of a segment. */
function replay(name) {
  let valid = 0
  for (const line of textOf(name).split('\n').slice(0, -1)) {
    try {
      apply(JSON.parse(line))
    } catch (error) {
      if (mode === 'fails-on-zeros') throw error
      break
    }
    valid += Buffer.byteLength(line) + 1
  }
  return valid
}

for (const name of segments.filter(one => fs.existsSync(at(one)))) {
  const valid = replay(name)
  if (mode === 'recovery-rewrites') create(name, fs.readFileSync(at(name)).subarray(0, valid))
  else if (mode !== 'torn-tail-kept') fs.truncateSync(at(name), valid)
  sync(at(name))
}
if (mode === 'torn-tail-kept' && segments.length > 0) open(segments.at(-1))
else roll()

function persist(line) {
  if (mode === 'short-write-ignored') fs.writeSync(active, line)
  else writeAll(active, line)
  try {
    if (mode !== 'no-fsync') fs.fsyncSync(active)
  } catch (error) {
    if (mode !== 'fsync-error-ignored') {
      // The next start would read the record from the page cache, although no disk has it.
      fs.ftruncateSync(active, fs.fstatSync(active).size - Buffer.byteLength(line))
      throw error
    }
  }
  if (++written < SEGMENT_RECORDS) return
  if (segments.length >= SEGMENTS_MAX) merge()
  roll()
}

function read({topic, partition, from}) {
  if (!topics.has(topic)) return {missing: true}
  const log = topics.get(topic)[partition] ?? []
  return {records: log.slice(from, from + 500).map((value, i) => ({offset: from + i, value})), end: log.length}
}

function handle(url, request, respond) {
  if (url === '/read') return respond(read(request))
  const store = () => persist(`${JSON.stringify(request)}\n`)
  if (mode === 'responds-first') return respond({offset: apply(request)}, store)
  store()
  respond({offset: apply(request)})
}

http
  .createServer((request, response) => {
    let body = ''
    request.on('data', part => {
      body += part
    })
    request.on('error', () => undefined)
    request.on('end', () =>
      handle(request.url, JSON.parse(body), (result, then) => response.end(JSON.stringify(result), then)),
    )
  })
  .listen(Number(port), '127.0.0.1')
