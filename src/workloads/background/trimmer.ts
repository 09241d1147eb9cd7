import type {Offset} from '../../base/ids.ts'
import type {Worker, WorkerContext} from './worker.ts'

/**
 * Reads new records, deletes some of those read (DeleteRecords), and reads the start of the log as a new consumer
 * would.
 */
export class Trimmer implements Worker {
  readonly #context: WorkerContext
  #newReaders = 0
  /** All records below this offset were read. */
  position: Offset = 0
  /** Deletion was requested up to this offset, whatever the response. */
  deletedTo: Offset = 0

  constructor(context: WorkerContext) {
    this.#context = context
  }

  async run(): Promise<void> {
    while (await this.#context.rest(2)) {
      // Read the log start first, because the next deletion would mask a lost one.
      if (!(await this.read())) continue
      this.position = (await this.#read('crowd-reader', this.position)) ?? this.position
      if (this.position > this.deletedTo && !this.#context.unsupported['delete-records']) await this.#trim()
    }
  }

  async read(): Promise<boolean> {
    const {client, log} = this.#context
    const process = `crowd-newcomer.${++this.#newReaders}`
    const start = await client.listOffset({process, ...log}, 'earliest')
    if ('error' in start) return false
    // Where nothing is deleted, a read from the start would only return the same records again.
    return (
      this.#context.unsupported['delete-records'] !== undefined ||
      (await this.#read(process, start.offset)) !== undefined
    )
  }

  /** Returns the next offset to read, or undefined after an error. */
  async #read(process: string, from: Offset): Promise<Offset | undefined> {
    const fetched = await this.#context.client.read({process, ...this.#context.log}, from)
    return 'error' in fetched ? undefined : fetched.next
  }

  /** The new start may lie in the middle of a batch, or at the end of the log. */
  async #trim(): Promise<void> {
    const {client, log, random} = this.#context
    const offset = this.deletedTo + 1 + random.below(this.position - this.deletedTo)
    this.deletedTo = offset
    if (await client.deleteRecords({process: 'crowd-trimmer', ...log}, offset))
      await this.#context.acknowledged('log-start', client.kafka.knownLeader(log.topic, 0))
  }
}
