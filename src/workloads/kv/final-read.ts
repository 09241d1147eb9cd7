// Writes one more key, and then reads the keys through every node until the nodes have caught up.

import type {NodeId} from '../../base/ids.ts'
import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import {isLinearizable, STATES_MAX} from '../../checks/linearizability.ts'
import {ensureBucket} from '../calls/ensure-bucket.ts'
import {type Context, hasStaleReads, type KvCall, newKeys, onlyValueOf, pageOf, supports} from './bucket.ts'
import {BucketHistory, type KeyHistory, PROBE} from './key-history.ts'

const READERS_PER_NODE = 4
/** Without `readReplica`: how many of the keys that an earlier final read has covered are read again. */
const REREAD_MAX = 2_000
const PROBE_MS = 1_000
const POLL_MS = {first: 50, max: 2_000}
/** In failover timeouts: how long a replica may lag without progress. */
const CATCH_UP_FAILOVERS = 2

/** Undefined: whichever node responds. */
type Source = NodeId | undefined
/** `declines`: the node has no replica, or rejects reads. `fails`: it responds with an error, or not at all. */
type Probed = 'current' | 'behind' | 'declines' | 'fails'

export async function finalRead(context: Context): Promise<void> {
  if (!(await ensureBucket(context))) return
  const key = newKeys(context, 'f')()
  const written = await context.process('final').retry('put', {bucket: context.prefix, key, value: onlyValueOf(key)})
  if (written.result !== 'ok') return
  const sources = await sourcesOf(context, key)
  await new FinalRead(context, sources).run()
}

/** The nodes that must have every key. While a fault is in force, they are those that have the newest. */
async function sourcesOf(context: Context, newest: string): Promise<Source[]> {
  const nodes = context.brokers().filter(context.isUp)
  const states = await Promise.all(nodes.map(node => probe(context, node, newest)))
  const having = (...wanted: Probed[]): NodeId[] => nodes.filter((_, at) => wanted.includes(states[at]))
  const isHealed = context.isHealed()
  // Only the leader serves reads, and it may change.
  if (having('current').length <= 1 && states.includes('declines') && !supports(context.calls, 'readReplica'))
    return [undefined, ...(isHealed ? having('behind') : [])]
  return isHealed ? having('current', 'behind', 'fails') : having('current')
}

async function probe(context: Context, node: NodeId, key: string): Promise<Probed> {
  const {pause, prefix: bucket, replicas} = context
  const prober = context.process(PROBE, {node})
  for (
    const timeout = timeoutClock.start(Math.min(PROBE_MS, context.failoverTimeoutMs));
    ;
    await pause(POLL_MS.first)
  ) {
    const copy = await prober.call('readReplica', {bucket, prefix: pageOf(key)})
    const got = copy.unsupported && (await prober.call('get', {bucket, key}))
    if (copy.value?.[key] || got?.value) return 'current'
    const declines = got ? got.result === 'fail' : copy.value === null && replicas < context.brokers().length
    if (timeout.isOver) return declines ? 'declines' : (got || copy).result === 'ok' ? 'behind' : 'fails'
  }
}

class FinalRead {
  readonly #context: Context
  readonly #sources: Set<Source>
  readonly #history: BucketHistory
  readonly #readsPages: boolean

  constructor(context: Context, sources: readonly Source[]) {
    this.#context = context
    this.#sources = new Set(sources)
    this.#history = new BucketHistory(context.calls)
    this.#readsPages = supports(context.calls, 'readReplica')
  }

  async run(): Promise<void> {
    const {calls, failoverTimeoutMs, pause} = this.#context
    const lagMs = this.#readsPages || hasStaleReads(calls) ? CATCH_UP_FAILOVERS * failoverTimeoutMs : 0
    let unsettled = await this.#read(this.#keysToRead())
    let timeout = timeoutClock.start(lagMs)
    // Even linearizable reads are repeated once: a write with an unknown outcome may take effect between two of them.
    for (let pollMs = POLL_MS.first; unsettled.length > 0; pollMs = Math.min(2 * pollMs, POLL_MS.max)) {
      await pause(pollMs)
      const before = unsettled.length
      unsettled = await this.#read(unsettled)
      if (unsettled.length < before) timeout = timeoutClock.start(lagMs)
      else if (timeout.isOver) return
    }
  }

  #keysToRead(): KeyHistory[] {
    const {keys} = this.#history
    if (this.#readsPages) return keys
    const covered = keys.filter(key => key.finalReads.length > 0)
    const oldestFirst = covered.sort((a, b) => a.finalReads[0].endMs - b.finalReads[0].endMs)
    return [...keys.filter(key => key.finalReads.length === 0), ...oldestFirst.slice(0, REREAD_MAX)]
  }

  /** Returns the keys on which a node may still lag. */
  async #read(keys: readonly KeyHistory[]): Promise<KeyHistory[]> {
    const nameOf = ({key}: KeyHistory): string => (this.#readsPages ? pageOf(key) : key)
    const names = new Set(keys.map(nameOf))
    await Promise.all([...this.#sources].map(node => this.#readThrough(node, [...names])))
    return this.#history.keys.filter(key => names.has(nameOf(key)) && isUnsettled(key))
  }

  /** A node that does not respond is not asked again. */
  async #readThrough(node: Source, names: string[]): Promise<void> {
    const {prefix: bucket, process} = this.#context
    const read = async (number: number): Promise<void> => {
      const reader = process(`final-${number}`, {node})
      for (let name = names.pop(); name !== undefined && this.#sources.has(node); name = names.pop()) {
        const call: KvCall = await (this.#readsPages
          ? reader.retry('readReplica', {bucket, prefix: name})
          : reader.retry('get', {bucket, key: name}))
        this.#history.add(call)
        if (call.result !== 'ok') this.#sources.delete(node)
      }
    }
    await Promise.all(Array.from({length: this.#readsPages ? 1 : READERS_PER_NODE}, (_, number) => read(number)))
  }
}

/** Waiting cannot repair a history that fails without its final reads. */
function isUnsettled({nodesDiffer, all, operations}: KeyHistory): boolean {
  const budget = {states: STATES_MAX}
  return nodesDiffer || (isLinearizable(all, budget) === false && isLinearizable(operations, budget) !== false)
}
