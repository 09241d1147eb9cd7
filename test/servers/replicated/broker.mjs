// A correct replicated broker with an HTTP interface. Its nodes keep one log in a shared directory, and win a term by
// creating a link there. Each node copies the log, its term and its vote into its own directory.
import * as fs from 'node:fs'
import {createServer} from 'node:http'
import {connect} from 'node:net'

const {id, dir, shared, quorum, ports} = JSON.parse(fs.readFileSync(process.argv[2], 'utf8'))
process.chdir(dir)
const directory = fs.openSync('.', 'r')
for (const name of ['terms', 'pids']) fs.mkdirSync(`${shared}/${name}`, {recursive: true})
fs.appendFileSync(`${shared}/log`, '')
fs.writeFileSync(`${shared}/pids/${process.pid}`, '')

function isRunning(pid) {
  try {
    return process.kill(Number(pid), 0)
  } catch {
    return false
  }
}

function replace(file, text) {
  if (fs.existsSync(file) && fs.readFileSync(file, 'utf8') === text) return
  fs.writeFileSync(`${file}.new`, text, {flush: true})
  fs.renameSync(`${file}.new`, file)
  fs.fsyncSync(directory)
}

function election() {
  const term = fs.readdirSync(`${shared}/terms`).length
  const [leader, pid] = term > 0 ? fs.readlinkSync(`${shared}/terms/${term}`).split(' ') : []
  if (pid && isRunning(pid)) return {term, leader}
  try {
    fs.symlinkSync(`${id} ${process.pid}`, `${shared}/terms/${term + 1}`)
  } catch {
    // Another node has won this term.
  }
  return election()
}

function replicate() {
  const {term, leader} = election()
  replace('raft.json', JSON.stringify({term, vote: leader}))
  const lines = fs.readFileSync(`${shared}/log`, 'utf8').split('\n').slice(0, -1)
  replace('raft.log', lines.map(line => `${line}\n`).join(''))
  return {term, leader, entries: lines.map(line => JSON.parse(line))}
}

function respond({pathname, searchParams}) {
  const {log, value, from} = Object.fromEntries(searchParams)
  if (pathname === '/append' || pathname === '/create')
    fs.appendFileSync(`${shared}/log`, `${JSON.stringify({term: election().term, log, value})}\n`)
  const {term, leader, entries} = replicate()
  const valuesOf = name => entries.filter(e => e.log === name && e.value !== undefined).map(e => e.value)
  const values = valuesOf(log)
  if (pathname === '/append') return {offset: values.lastIndexOf(value)}
  if (pathname === '/read')
    return {records: values.map((value, offset) => ({offset, value})).slice(Number(from)), end: values.length}
  const ends = Object.fromEntries([...new Set(entries.map(e => e.log))].map(name => [name, valuesOf(name).length]))
  const [role, last, lastTerm] = [leader === id ? 'leader' : 'follower', entries.length, entries.at(-1)?.term ?? 1]
  return {role, leader, term, votedFor: leader, commit: last, last, lastTerm, ends}
}

function stayConnected(port) {
  connect(port, '127.0.0.1')
    .on('error', () => undefined)
    .on('close', () => setTimeout(stayConnected, 100, port))
    .resume()
}
if (process.env.PEER_PORT) stayConnected(Number(process.env.PEER_PORT))

// Like etcd, it accepts connections at once, but serves requests only after it has seen a quorum.
let hasSeenQuorum = false
for (const port of ports)
  createServer((request, response) => {
    hasSeenQuorum ||= fs.readdirSync(`${shared}/pids`).filter(isRunning).length >= quorum
    if (!hasSeenQuorum) response.writeHead(503).end('{}')
    else response.end(JSON.stringify(respond(new URL(request.url, 'http://localhost'))))
  }).listen(port, '127.0.0.1')
