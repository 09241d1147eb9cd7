// The final read of one partition of a session, in which each record has its name in place of its value.
import type {LogAddress} from '../../base/contracts/log-client.ts'
import {type GroupName, groupName, type Offset} from '../../base/ids.ts'
import type {Fetched, LogDriver, LogReader} from '../../workloads/clients/driver.ts'
import type {Recorder} from '../../workloads/recorder.ts'
import {isNamed, isReplacement, type RecordNames, UNNAMED} from './record-names.ts'

export class NamedReads {
  /** The lowest offset at which any record was read. */
  firstOffset: Offset = Infinity
  readonly #names: RecordNames
  readonly #history: Recorder
  readonly #log: LogAddress
  readonly #group: GroupName
  readonly #namedOffsets = new Set<Offset>()
  readonly #replacements = new Set<string>()
  /** A user's topic may be huge, and only a load's values matter at other offsets than their own. */
  readonly #end: Offset
  #next: Offset = 0

  constructor(names: RecordNames, history: Recorder, {topic, partition}: LogAddress) {
    this.#names = names
    this.#history = history
    this.#log = {topic, partition}
    this.#group = groupName(topic, partition)
    const last = [...names.producedIn(this.#group).keys()].reduce((a, b) => Math.max(a, b), -1)
    this.#end = names.hasLoadIn(this.#group) ? Infinity : last + 1
  }

  /** The offsets of `produce` that the reads have passed without finding any record. */
  get gaps(): Offset[] {
    const produced = [...this.#names.producedIn(this.#group).keys()]
    return produced.filter(offset => offset < this.#next && !this.#namedOffsets.has(offset))
  }

  over(driver: LogDriver): LogDriver {
    const inner = new WeakMap<LogReader, LogReader>()
    return {
      createTopic: (...given) => driver.createTopic(...given),
      appender: (...given) => driver.appender(...given),
      closeAll: () => driver.closeAll(),
      drop: reader => driver.drop(inner.get(reader) ?? reader),
      reader: async name => {
        const reader = await driver.reader(name)
        const naming: LogReader = {
          endMayLag: reader.endMayLag,
          fetch: async (...given) => this.#named(await reader.fetch(...given)),
          logStart: (...given) => reader.logStart(...given),
          logEnd: (...given) => reader.logEnd(...given),
          disconnect: () => reader.disconnect(),
        }
        inner.set(naming, reader)
        return naming
      },
    }
  }

  #named(fetched: Fetched): Fetched {
    const [next, highWatermark] = [Math.min(fetched.next, this.#end), Math.min(fetched.highWatermark, this.#end)]
    this.#next = Math.max(this.#next, next)
    const records = fetched.records.map(({offset, value}) => {
      const name = offset < this.#end ? this.#names.of(this.#group, offset, value) : UNNAMED
      this.firstOffset = Math.min(this.firstOffset, offset)
      if (isNamed(name)) this.#namedOffsets.add(offset)
      if (isReplacement(name)) this.#enterSendOf(name)
      return {offset, value: name}
    })
    return {records, next, highWatermark}
  }

  /** A record without a send would count as a phantom read. */
  #enterSendOf(value: string): void {
    if (this.#replacements.has(value)) return
    this.#replacements.add(value)
    const send = this.#history.invoke({process: 'unknown', do: 'send', ...this.#log, value})
    this.#history.ended(send, 'info', 'no acknowledgement is recorded')
  }
}
