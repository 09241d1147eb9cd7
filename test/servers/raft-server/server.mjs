// A small replicated key-value store. Clients and peers send it one JSON object a line, over TCP.
import {randomInt} from 'node:crypto'
import {mkdirSync} from 'node:fs'
import {connect, createServer} from 'node:net'
import {join} from 'node:path'
import {createInterface} from 'node:readline'
import {MISTAKES} from './mistakes.mjs'
import {Raft} from './raft.mjs'
import {Storage} from './storage.mjs'

const {id, dir, clientPort, peerPort, peers, mistake, connectionsPerPeer = 1, ...tuning} = JSON.parse(process.argv[2])
if (mistake !== undefined && !Object.hasOwn(MISTAKES, mistake)) throw new Error(`Unknown mistake ${mistake}.`)

const connections = new Map()
const storage = new Storage(id, dir, mistake)
const raft = new Raft({id, peers: peers.map(peer => peer.id), storage, send, mistake, ...tuning})

/** A message is lost if its connection breaks. The next one opens a new connection. */
function send(to, message) {
  const name = `${to} ${randomInt(connectionsPerPeer)}`
  if (!connections.has(name)) {
    const {host, port} = peers.find(peer => peer.id === to)
    const socket = connect({host, port, noDelay: true}).resume()
    connections.set(name, socket)
    socket.on('error', () => undefined).on('close', () => connections.delete(name))
  }
  connections.get(name).write(`${JSON.stringify(message)}\n`)
}

function listen(port, onMessage) {
  createServer({noDelay: true}, socket => {
    const respond = response => socket.write(`${JSON.stringify(response)}\n`)
    socket.on('error', () => undefined)
    createInterface({input: socket})
      .on('error', () => undefined)
      // A connection that is cut may end within a line.
      .on('line', line => isJson(line) && onMessage(JSON.parse(line), respond))
  }).listen(port, '127.0.0.1')
}

function isJson(line) {
  try {
    JSON.parse(line)
    return true
  } catch {
    return false
  }
}

function exitIfPlanted() {
  if (mistake !== 'follower-exits' || raft.role !== 'follower' || raft.applied < 10) return
  // The nodes' directories share this ancestor, and `mkdirSync` returns a path only to the one that creates it.
  if (mkdirSync(join(dir, '..', '..', 'exited'), {recursive: true})) throw new Error('a planted exit')
}

listen(peerPort, message => {
  raft.receive(message)
  exitIfPlanted()
})
listen(clientPort, ({call, key, value, prefix}, respond) => {
  const {role, commit, applied, values} = raft
  if (call === 'put') raft.put(key, value, outcome => respond({outcome}))
  if (call === 'get') raft.confirmRead(outcome => respond({outcome, value: raft.values.get(key) ?? null}))
  if (call === 'copy') respond(Object.fromEntries([...values].filter(([name]) => name.startsWith(prefix))))
  if (call === 'state')
    respond({role, term: storage.term, vote: storage.vote, commit, applied, lastIndex: storage.lastIndex})
})
