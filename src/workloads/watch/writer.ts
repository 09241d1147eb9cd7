// Changes the groups of one lane, one call at a time.
import {oneOf} from '../../base/random.ts'
import type {Process} from '../calls/definition.ts'
import {largeBytes} from '../large-records.ts'
import type {KeyChange, WatchClient} from './client.ts'
import {deletionOf, Group, type Write} from './group.ts'
import {type Context, lanePrefix, type WatchCall} from './keys.ts'

const WRITE_EVERY_MS = 80
const WRITES_PER_GROUP = 12
const NEW_KEYS_PER_TRANSACTION_MAX = 4
const PADDING_BYTES_MAX = 2_000
const RECENT_WRITES = 60
/** The name of a key begins with one of these. A range deletion removes those with the first. */
const RANGES = ['x', 'y']

/** Each comes once, in this order. After that they are drawn at random. */
const ACTIONS = ['transact', 'lease', 'overwrite', 'lease', 'transact', 'delete range', 'revoke', 'delete'] as const
type Action = (typeof ACTIONS)[number] | 'insert'

/** An acknowledged write. */
export interface Recent {
  group: string
  revision: number
}

export class LaneWriter {
  readonly #context: Context
  readonly #lane: string
  readonly #recent: Recent[]
  readonly #client: Process<WatchClient>
  readonly #unsupported = new Set<Action>()
  #values = 0

  /** Adds its writes to `recent`, which all processes share. */
  constructor(context: Context, lane: string, recent: Recent[]) {
    this.#context = context
    this.#lane = lanePrefix(context.prefix, lane)
    this.#recent = recent
    this.#client = context.process(`writer-${lane}`)
  }

  async run(): Promise<void> {
    const {pause, random, signal} = this.#context
    const first = [...ACTIONS]
    for (let number = 0; !signal.aborted; number++) {
      const group = new Group(`${this.#lane}${number}.`)
      while (!signal.aborted && group.steps.length < WRITES_PER_GROUP && !group.isInDoubt) {
        const drawn = first.shift() ?? oneOf(random, ACTIONS)
        const action = this.#unsupported.has(drawn) ? 'insert' : drawn
        const call = await this.#attempt(action, group)
        if (call.unsupported) this.#unsupported.add(action)
        if (call.f !== 'grantLease') this.#note(call, group)
        await pause(WRITE_EVERY_MS)
      }
    }
  }

  /** An action for which the group has no keys inserts one. */
  async #attempt(action: Action, group: Group): Promise<Write | Extract<WatchCall, {f: 'grantLease'}>> {
    const {prefix: bucket, random} = this.#context
    const client = this.#client
    const {lease} = group
    // A key keeps its lease, so that a revocation deletes the same keys even if a write was lost.
    const unleased = [...group.keys].flatMap(([key, entry]) => (entry.lease === undefined ? key : []))
    const old = unleased.length > 0 ? oneOf(random, unleased) : undefined
    const range = group.prefix + RANGES[0]
    if (action === 'overwrite' && old) return client.call('write', {bucket, change: this.#put(group, old)})
    if (action === 'delete' && old) return client.call('write', {bucket, change: deletionOf(old)})
    if (action === 'revoke' && lease !== undefined) return client.call('revokeLease', {bucket, lease})
    if (action === 'delete range' && [...group.keys.keys()].some(key => key.startsWith(range)))
      return client.call('deleteRange', {bucket, prefix: range})
    if (action === 'transact') {
      const changes = Array.from({length: 2 + random.below(NEW_KEYS_PER_TRANSACTION_MAX - 1)}, () => this.#put(group))
      if (old) changes.push(random.below(2) === 0 ? deletionOf(old) : this.#put(group, old))
      return client.call('transact', {bucket, changes})
    }
    if (action !== 'lease') return client.call('write', {bucket, change: this.#put(group)})
    const granted = lease === undefined ? await client.call('grantLease', {bucket}) : undefined
    if (granted && granted.result !== 'ok') return granted
    return client.call('write', {bucket, change: this.#put(group), lease: lease ?? granted?.value.lease})
  }

  /** Without `key`, it is a new one. */
  #put(group: Group, key?: string): KeyChange {
    const {random} = this.#context
    const n = ++this.#values
    const value = `v${n}`
    const padding = random.below(4) === 0 ? random.below(PADDING_BYTES_MAX) : 0
    const bytes = largeBytes(n, random) ?? value.length + padding
    return {key: key ?? `${group.prefix}${RANGES[n % RANGES.length]}${n}`, value, bytes}
  }

  #note(call: Write, group: Group): void {
    group.add(call)
    if (call.value?.revision === undefined) return
    this.#recent.push({group: group.prefix, revision: call.value.revision})
    if (this.#recent.length > RECENT_WRITES) this.#recent.shift()
  }
}
