// A member without its peers. It serves no client without a quorum, so it starts as the only voter.
import {utf8} from '../../base/bytes.ts'
import {crc32} from '../../base/crc32.ts'
import type {EngineNode, LoneNode, RecoveredLog} from '../api.ts'
import {findProgram} from '../go-program.ts'
import {layoutOf} from './disk/layout.ts'
import {Replay} from './disk/replay.ts'
import {scanSegments} from './disk/segments.ts'
import {flagsOf} from './flags.ts'
import {decode, type KeyValue} from './gateway.ts'
import {call} from './http.ts'
import {ETCD} from './program.ts'

interface RangeResponse {
  header: {revision: string}
  kvs?: KeyValue[]
}

/** Of two equal flags, the last one counts. */
const FLAGS = [
  '--force-new-cluster',
  '--election-timeout=25',
  '--heartbeat-interval=5',
  '--auto-compaction-retention=0',
]
/** A single zero byte, in Base64. */
const ALL_KEYS = {key: 'AA==', range_end: 'AA=='}

/** The flag replaces the uncommitted entries and the vote, so they are read before the start. */
const logs = new WeakMap<EngineNode, RecoveredLog>()

export const alone: LoneNode = {
  command(node) {
    const segments = layoutOf(node.dir)?.segments ?? []
    const {state} = new Replay(segments)
    // Its first entries name the members, and the flag needs them to be committed.
    if (!state?.content.commit) return undefined
    const {term, vote, commit} = state.content
    const unapplied: Uint8Array[] = []
    for (const {content} of scanSegments(segments))
      if (content.kind === 'entry' && content.index > commit) unapplied.push(Uint8Array.from(content.data))
    logs.set(node, {name: 'the Raft log', term, vote: vote === '0' ? null : vote, unapplied})
    return [findProgram(ETCD, node.options), ...flagsOf(node), ...FLAGS]
  },
  async read(node, {signal}) {
    const {header, kvs = []} = await call<RangeResponse>(node.listen.client, 'kv/range', ALL_KEYS, signal)
    const records = kvs.map(recordOf)
    const revision = Number(header.revision)
    const log = logs.get(node)
    return [{name: 'the store', end: revision + 1, records, counters: {revision}}, ...(log ? [log] : [])]
  },
}

/** The keys of a transaction have the same revision, so each gets its own fraction of it. */
export function recordOf({key, value, mod_revision: revision}: KeyValue): {offset: number; value: string} {
  return {offset: Number(revision) + crc32(utf8(key)) / 2 ** 32, value: `${decode(key)}=${decode(value)}`}
}
