// Reads and writes one key through every node at once, which shows stale reads and lost updates.
import type {NodeId} from '../../base/ids.ts'
import {oneOf} from '../../base/random.ts'
import type {Value} from '../../checks/linearizability.ts'
import {type Context, type KvCall, newKeys} from './bucket.ts'

/** A register is replaced after this many operations, or unknown outcomes. The search is exponential in the latter. */
export const OPERATIONS_MAX = 80
export const UNKNOWN_MAX = 4
const WRITES = ['put', 'put', 'put', 'compareAndSet', 'compareAndSet', 'compareAndSet', 'delete'] as const

interface Register {
  key: string
  /** The value that a call has last shown. */
  value: Value
  operations: number
  unknown: number
}

export class Registers {
  readonly #context: Context
  readonly #nextRound: () => Promise<void>
  readonly #nextKey: () => string
  readonly #idleReaders = new Map<NodeId, () => void>()
  #current: Register | undefined

  constructor(context: Context, nextRound: () => Promise<void>) {
    this.#context = context
    this.#nextRound = nextRound
    this.#nextKey = newKeys(context, 'r')
  }

  /** Each node has a reader apart from its writer, because a write through an isolated node blocks. */
  async run(): Promise<void> {
    await Promise.all(this.#context.brokers().flatMap(node => [this.#write(node), this.#read(node)]))
  }

  async #write(node: NodeId): Promise<void> {
    const {prefix: bucket, process, random, signal} = this.#context
    const writer = process(`writer-n${node}`, {node})
    let methods = [...WRITES]
    for (let n = 0; !signal.aborted; await this.#nextRound()) {
      const register = this.#take()
      const address = {bucket, key: register.key}
      const value = `n${node}-${n++}`
      const requests = {
        put: {...address, value},
        compareAndSet: {...address, expected: register.value, value},
        delete: address,
      }
      const method = oneOf(random, methods)
      const call: KvCall = await writer.call(method, requests[method])
      if (call.unsupported) methods = methods.filter(other => other !== method)
      if (call.result === 'info') register.unknown++
      if (call.result !== 'ok' || call.value === false) continue
      register.value = method === 'delete' ? null : value
      for (const wake of this.#idleReaders.values()) wake()
    }
  }

  /** Reads right after an acknowledgement, when a node is most likely to be behind, or else every other round. */
  async #read(node: NodeId): Promise<void> {
    const {prefix: bucket, process, signal} = this.#context
    const reader = process(`reader-n${node}`, {node})
    while (!signal.aborted) {
      const register = this.#take()
      const call = await reader.call('get', {bucket, key: register.key})
      if (call.result === 'ok') register.value = call.value
      const acknowledged = new Promise<void>(resolve => this.#idleReaders.set(node, resolve))
      await Promise.race([acknowledged, this.#nextRound().then(this.#nextRound)])
    }
  }

  #take(): Register {
    if (!this.#current || this.#current.operations >= OPERATIONS_MAX || this.#current.unknown >= UNKNOWN_MAX)
      this.#current = {key: this.#nextKey(), value: null, operations: 0, unknown: 0}
    this.#current.operations++
    return this.#current
  }
}
