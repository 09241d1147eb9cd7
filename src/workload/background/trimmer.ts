import type {Offset} from '../../base/ids.ts'
import type {Worker, WorkerWorld} from './world.ts'

/**
 * Reads what is new, has a part of what it has read deleted (DeleteRecords), and looks at the start of the log as a new
 * consumer would.
 */
export class Trimmer implements Worker {
  readonly #world: WorkerWorld
  #newcomers = 0
  /** All below it was read. */
  position: Offset = 0
  /** All below it was to be deleted, whatever the answer was. */
  deletedTo: Offset = 0

  constructor(world: WorkerWorld) {
    this.#world = world
  }

  async run(): Promise<void> {
    while (await this.#world.rest(2)) {
      // Nothing more is deleted until the start was seen: the next deletion would hide one that was forgotten.
      if (!(await this.read())) continue
      this.position = (await this.#read('crowd-reader', this.position)) ?? this.position
      if (this.position > this.deletedTo && !this.#world.unsupported['delete-records']) await this.#trim()
    }
  }

  async read(): Promise<boolean> {
    const {client, log} = this.#world
    const process = `crowd-newcomer.${++this.#newcomers}`
    const start = await client.listOffset({process, ...log}, 'earliest')
    if ('error' in start) return false
    // Where nothing is deleted, a read from the start would only return the same records again.
    return (
      this.#world.unsupported['delete-records'] !== undefined || (await this.#read(process, start.offset)) !== undefined
    )
  }

  /** Returns the next offset to read, or undefined after an error. */
  async #read(process: string, from: Offset): Promise<Offset | undefined> {
    const fetched = await this.#world.client.read({process, ...this.#world.log}, from)
    return 'error' in fetched ? undefined : fetched.next
  }

  /** The new start may lie in the middle of a batch, or at the end of the log. */
  async #trim(): Promise<void> {
    const {client, log, random} = this.#world
    const offset = this.deletedTo + 1 + random.below(this.position - this.deletedTo)
    this.deletedTo = offset
    if (await client.deleteRecords({process: 'crowd-trimmer', ...log}, offset))
      await this.#world.acknowledged('log-start', client.kafka.knownLeader(log.topic, 0))
  }
}
