// What the engine files of the Raft server share.
import {once} from 'node:events'
import {connect} from 'node:net'
import {createInterface} from 'node:readline'
import {type Address, defineEngine, type EngineNode, type KvClient, type RaftState} from 'chronik/engine'

function open({host, port}: Address) {
  const socket = connect({host, port, noDelay: true})
  const lines = createInterface({input: socket})
  const closed = new AbortController()
  lines.on('error', () => undefined)
  socket.on('error', () => undefined).on('close', () => closed.abort())
  return {
    async ask(request: object, signal: AbortSignal) {
      socket.write(`${JSON.stringify(request)}\n`)
      const [line] = await once(lines, 'line', {signal: AbortSignal.any([signal, closed.signal])})
      return JSON.parse(line)
    },
    close: () => void socket.destroy(),
  }
}

function kv([broker]: readonly Address[]): KvClient {
  const {ask, close} = open(broker)
  async function call(request: object, signal: AbortSignal) {
    const {outcome, value} = await ask(request, signal)
    if (outcome === 'unknown') throw new Error('another leader has replaced the entry')
    return outcome === 'rejected' ? {rejected: 'not the leader'} : value
  }
  return {
    get: ({key}, {signal}) => call({call: 'get', key}, signal),
    put: ({key, value}, {signal}) => call({call: 'put', key, value}, signal),
    readReplica: ({prefix}, {signal}) => ask({call: 'copy', prefix}, signal),
    close,
  }
}

export async function state({listen}: EngineNode, {signal}: {signal: AbortSignal}): Promise<RaftState> {
  const {ask, close} = open(listen.client)
  return ask({call: 'state'}, signal).finally(close)
}

/** `snapshotLag`: a follower that lacks more entries gets a snapshot. By default, none is ever sent. */
export function raftServer(more = {}, {snapshotLag}: {snapshotLag?: number} = {}) {
  return defineEngine({
    accepts: ['properties'],
    command: ({id, dir, listen, peers, options}) => [
      process.execPath,
      './server.mjs',
      JSON.stringify({
        id,
        dir,
        clientPort: listen.client.port,
        peerPort: listen.peer.port,
        peers: peers.map(peer => ({id: peer.id, host: peer.listen.peer.host, port: peer.listen.peer.port})),
        snapshotLag,
        mistake: options.properties?.mistake,
      }),
    ],
    durability: {acknowledged: 'fsynced'},
    rules: {sendsSnapshots: snapshotLag !== undefined, leaderWithinMs: 5_000},
    lightweight: true,
    workloads: {kv},
    ...more,
  })
}
