// Turns calls into the operations on each key.
import type {NodeId} from '../../base/ids.ts'
import type {RegisterOperation} from '../../checks/linearizability.ts'
import type {CallOf} from '../calls/definition.ts'
import {hasStaleReads, type KvCall, pageOf} from './bucket.ts'
import type {KvClient} from './client.ts'

/** The process whose reads only find out how a node can be read. They are not checked. */
export const PROBE = 'probe'

export interface KeyOperation extends RegisterOperation {
  call: KvCall
}

type Read = CallOf<KvClient, 'get' | 'readReplica'> & {result: 'ok'}

export class KeyHistory {
  readonly key: string
  /** All but the `finalReads`. */
  readonly operations: KeyOperation[] = []
  readonly #finalReads = new Map<NodeId | undefined, KeyOperation>()
  #finalStartMs: number | undefined

  constructor(key: string) {
    this.key = key
  }

  /** The last response of each node, in the latest final read of this key. */
  get finalReads(): KeyOperation[] {
    return [...this.#finalReads.values()]
  }

  get all(): KeyOperation[] {
    return [...this.operations, ...this.finalReads]
  }

  get nodesDiffer(): boolean {
    return new Set(this.finalReads.map(read => read.reads)).size > 1
  }

  /** A read that may lag counts only if it is the node's last in that final read, which began at `startMs`. */
  addFinalRead(read: KeyOperation, startMs: number, mayLag: boolean): void {
    if (startMs !== this.#finalStartMs) {
      for (const earlier of this.finalReads) this.#keep(earlier)
      this.#finalReads.clear()
      this.#finalStartMs = startMs
    }
    const replaced = this.#finalReads.get(read.call.node)
    if (replaced && replaced.reads !== read.reads && !mayLag) this.#keep(replaced)
    this.#finalReads.set(read.call.node, mayLag ? {...read, startMs} : read)
  }

  /** Repetitions are left out, or each final read would lengthen the history. */
  #keep(read: KeyOperation): void {
    const last = this.operations.at(-1)
    if (!last?.call.final || last.reads !== read.reads) this.operations.push(read)
  }
}

export class BucketHistory {
  readonly #pages = new Map<string, Map<string, KeyHistory>>()
  readonly #hasStaleReads: boolean
  readonly #lagging: ReadonlySet<KvCall>
  /** Undefined outside a final read. */
  #finalStartMs: number | undefined

  /** `lagging`: calls of final reads that count as ordinary reads, because their node need not have caught up. */
  constructor(calls: readonly KvCall[], lagging: ReadonlySet<KvCall> = new Set()) {
    this.#lagging = lagging
    this.#hasStaleReads = hasStaleReads(calls)
    for (const call of calls.toSorted((a, b) => a.number - b.number)) this.add(call)
  }

  get keys(): KeyHistory[] {
    return [...this.#pages.values()].flatMap(page => [...page.values()])
  }

  add(call: KvCall): void {
    this.#finalStartMs = call.final ? (this.#finalStartMs ?? call.invokedAtMs) : undefined
    if (call.f === 'create' || call.f === 'getMany' || call.process === PROBE) return
    if (call.f !== 'get' && call.f !== 'readReplica') this.#addWrite(call)
    else if (call.result === 'ok') this.#addRead(call)
  }

  #addWrite(call: CallOf<KvClient, 'put' | 'compareAndSet' | 'delete'>): void {
    // The key of a rejected write is read too.
    const {operations} = this.#key(call.request.key)
    if (call.result === 'fail') return
    const times = {call, startMs: call.invokedAtMs, endMs: call.result === 'ok' ? call.endedAtMs : Infinity}
    if (call.f === 'delete') operations.push({...times, writes: null})
    else if (call.f === 'put') operations.push({...times, writes: call.request.value})
    else if (call.value !== false) operations.push({...times, reads: call.request.expected, writes: call.request.value})
    else if (!this.#hasStaleReads) operations.push({...times, differsFrom: call.request.expected})
  }

  #addRead(call: Read): void {
    const mayLag = this.#hasStaleReads || call.f === 'readReplica'
    for (const [key, reads] of this.#valuesOf(call)) {
      const read = {call, reads, startMs: mayLag ? -Infinity : call.invokedAtMs, endMs: call.endedAtMs}
      if (this.#finalStartMs === undefined || this.#lagging.has(call)) this.#key(key).operations.push(read)
      else this.#key(key).addFinalRead(read, this.#finalStartMs, mayLag)
    }
  }

  #valuesOf(call: Read): Map<string, string | null> {
    if (call.f === 'get') return new Map([[call.request.key, call.value]])
    const known = [...(this.#pages.get(call.request.prefix)?.keys() ?? [])]
    return new Map([...known.map((key): [string, null] => [key, null]), ...Object.entries(call.value ?? {})])
  }

  #key(key: string): KeyHistory {
    const page = this.#pages.get(pageOf(key)) ?? new Map<string, KeyHistory>()
    const history = page.get(key) ?? new KeyHistory(key)
    this.#pages.set(pageOf(key), page.set(key, history))
    return history
  }
}
