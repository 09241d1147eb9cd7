// One value of a store, such as that of a key, with all its versions.
import {type Anomaly, acknowledgedText, isOk, wrongValue} from './model.ts'
import {type Call, shortWord} from './protocol.ts'

export class Register {
  readonly #name: string
  /** The first is the absence before any write. */
  readonly #versions: Array<{value?: string; call?: Call}> = [{}]
  /** The newest version that is durable, and the newest that the next sync makes so. */
  #durable = 0
  #awaitsSync = 0

  constructor(name: string) {
    this.#name = name
  }

  get writes(): number {
    return this.#versions.length - 1
  }

  /** Whether the last write was no deletion. */
  get hasValue(): boolean {
    return this.#versions.at(-1)?.value !== undefined
  }

  /** Undefined deletes it. `isCommitted`: if the call has succeeded, the store must keep the value. */
  write(call: Call, value: string | undefined, isCommitted: boolean): void {
    const at = this.#versions.push({value, call}) - 1
    if (isOk(call)) this.#awaitsSync = at
    if (isCommitted) this.#durable = this.#awaitsSync
  }

  /** After a failed sync or a reopening, a later sync promises nothing about the writes before. */
  endBuffer(isSynced: boolean): void {
    if (isSynced) this.#durable = this.#awaitsSync
    else this.#awaitsSync = this.#durable
  }

  /** The newest write that explains this value. */
  writeOf(value: string | undefined): Call | undefined {
    return this.#versions.findLast(one => one.value === value)?.call
  }

  judge(value: string | undefined): Anomaly | undefined {
    const at = this.#versions.findLastIndex(one => one.value === value)
    if (at >= this.#durable) return undefined
    if (value !== undefined && at < 0) {
      const written = this.#versions.map(one => one.value)
      return {harm: 'wrong-data', message: `${this.#name} has ${wrongValue(value, written)}`}
    }
    const seen = value === undefined ? 'is missing' : `has the older value ${shortWord(value)}`
    const lost = this.#versions[this.#durable].call as Call
    const message = `${this.#name} ${seen}, although ${acknowledgedText(lost)}`
    return {harm: 'loss', message, lost: [`${lost.number}`]}
  }

  /** Whether it may have any value, or none. */
  permits(isPresent: boolean): boolean {
    return this.#versions.slice(this.#durable).some(({value}) => (value !== undefined) === isPresent)
  }
}
