// What NATS gives `verify restart`.
import type {EngineNode, GeneratedCalls} from '../api.ts'
import {STREAMS} from './calls/arguments.ts'
import {callsOf} from './calls/calls.ts'
import {Connection} from './calls/connection.ts'
import {COPIES} from './calls/copy.ts'
import {IGNORED} from './calls/ignored.ts'
import {KNOWN_TRIGGERS} from './calls/known-triggers.ts'
import {hasRebuiltStream} from './calls/replay.ts'
import {readReplica} from './calls/replica.ts'
import {SCRIPT} from './calls/script.ts'
import {readScope} from './calls/state.ts'

const READY_MS = 1_000
/** A user of an account with limits, whose usage the server has to recover. */
const ACCOUNTS = '{APP: {jetstream: {max_file: 1GB, max_streams: 500}, users: [{user: app, password: app}]}}'

export const natsCalls = (release: string): GeneratedCalls<Connection, EngineNode<'http'>> => ({
  async connect(node, {signal}) {
    // The full check would fail for as long as one stream does not load, which is a difference of that scope only.
    const health = await fetch(`http://${node.listen.http}/healthz?js-server-only=true`, {signal})
    const status = await health.text()
    if (!health.ok) throw new Error(status)
    const connection = await Connection.open(node)
    try {
      const {error} = await connection.api('STREAM.NAMES', undefined, READY_MS)
      if (error) throw new Error(error.description)
      return connection
    } catch (error) {
      await connection.close()
      throw error
    }
  },
  close: connection => connection.close(),
  calls: callsOf(release),
  topics: ({name}) => STREAMS.map(letter => name + letter),
  knownTriggers: KNOWN_TRIGGERS,
  state: readScope,
  replicaState: readReplica,
  ignored: IGNORED,
  replay: {hasHappened: (connection, {output}) => hasRebuiltStream(connection.node.dir, output)},
  copies: COPIES,
  settings: [
    [{}, {}, {}, {sync_interval: 'always'}, {sync_interval: '200ms'}],
    [
      {},
      {},
      {},
      {'jetstream.cipher': 'aes', 'jetstream.key': 'chronik'},
      {'jetstream.cipher': 'chacha', 'jetstream.key': 'chronik'},
    ],
    [{}, {}, {}, {accounts: ACCOUNTS, no_auth_user: 'app'}],
    [{}, {}, {}, {max_file_store: '1GB'}],
  ],
  // A server that stops replaces its Raft logs with snapshots. A follower that gets one fetches the messages that it
  // lacks (processSnapshot in jetstream_cluster.go).
  snapshotLine: /Catchup for stream .* complete/,
  // A consumer writes its state at most every 100 ms (flushLoop in filestore.go).
  quietMs: 200,
  standalone: true,
  script: SCRIPT,
})
