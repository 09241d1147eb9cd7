import type {Commit, Write} from './checks/evidence.ts'

interface Open {
  writes: Write[]
  commits: Commit[]
}

/** A producer as its requests name it. A successor gets a new epoch, and what was open before is aborted. */
interface Producer {
  producerId: number
  producerEpoch: number
}

/** What the producers of one instance have written and committed in transactions that have not ended yet. */
export class OpenTransactions {
  readonly #of = new Map<string, Open>()

  wrote(producer: Producer, write: Write): void {
    write.transaction = 'open'
    this.#opened(producer).writes.push(write)
  }

  committed(producer: Producer, commits: readonly Commit[]): void {
    this.#opened(producer).commits.push(...commits)
  }

  /** Returns the writes and offsets that take effect. */
  end(producer: Producer, isCommitted: boolean): Open {
    const {commits, writes} = this.#opened(producer)
    this.#of.delete(nameOf(producer))
    for (const write of writes) write.transaction = isCommitted ? 'committed' : 'aborted'
    return isCommitted ? {commits, writes} : {commits: [], writes: []}
  }

  #opened(producer: Producer): Open {
    const open = this.#of.get(nameOf(producer)) ?? {writes: [], commits: []}
    this.#of.set(nameOf(producer), open)
    return open
  }
}

function nameOf({producerEpoch, producerId}: Producer): string {
  return `${producerId} ${producerEpoch}`
}
