// A few keys that are overwritten only through a node that has just acknowledged a write, and read through every node.
// So a node that leads again is asked for a key that has changed while it got no request for it.
import {oneOf} from '../../base/random.ts'
import type {Process} from '../calls/definition.ts'
import {type Context, newKeys} from '../kv/bucket.ts'
import type {KvClient} from '../kv/client.ts'
import {OPERATIONS_MAX, UNKNOWN_MAX} from '../kv/registers.ts'

/** With so many, a key lasts for several leaders. */
const KEYS = 6

interface Register {
  key: string
  /** The calls that were not rejected, or are still in flight. */
  operations: number
  /** The writes that have no known outcome, or are still in flight. */
  unknown: number
}

export class OverwrittenKeys {
  readonly #context: Context
  readonly #nextKey: () => string
  readonly #registers: Register[]
  #values = 0

  constructor(context: Context) {
    this.#context = context
    this.#nextKey = newKeys(context, 'o')
    this.#registers = Array.from({length: KEYS}, () => this.#newRegister())
  }

  async write(client: Process<KvClient>): Promise<void> {
    const register = this.#take()
    register.unknown++
    const {result} = await client.call('put', {
      bucket: this.#context.prefix,
      key: register.key,
      value: `o-${this.#values++}`,
    })
    if (result !== 'info') register.unknown--
  }

  async read(client: Process<KvClient>): Promise<void> {
    const register = this.#take()
    const {result} = await client.call('get', {bucket: this.#context.prefix, key: register.key})
    if (result !== 'ok') register.operations--
  }

  #take(): Register {
    const drawn = oneOf(this.#context.random, this.#registers)
    const isUsedUp = drawn.operations >= OPERATIONS_MAX || drawn.unknown >= UNKNOWN_MAX
    const register = isUsedUp ? this.#newRegister() : drawn
    this.#registers[this.#registers.indexOf(drawn)] = register
    register.operations++
    return register
  }

  #newRegister(): Register {
    return {key: this.#nextKey(), operations: 0, unknown: 0}
  }
}
