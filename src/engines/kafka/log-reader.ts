import type {LoggedRecovery, OutputLine} from '../api.ts'
import {CLUSTER_METADATA} from './contract.ts'
import {cutIn, loadedEnd, type Transition, transitionIn} from './log.ts'

/** What a Kafka node's log says of its process; of the last one when the log has several. */
export class KafkaLogReader {
  readonly #file: string
  #reported: LoggedRecovery
  #state: Transition | undefined
  /** Where the last line with a change is. */
  #changedAt = 0

  /** `file`: the name of the log when a place in it is shown. `from`: where the lines of the process begin. */
  constructor(file: string, from = 0) {
    this.#file = file
    this.#reported = this.#born({at: from, bytes: 0}, 1)
  }

  #born(began: LoggedRecovery['began'], recoveries: number): LoggedRecovery {
    return {file: this.#file, bytes: 0, began, recoveries, group: CLUSTER_METADATA, leaderships: []}
  }

  /** Handles a line; returns the change of state in it. */
  take({text, ...line}: OutputLine): Transition | undefined {
    const end = loadedEnd(text)
    const to = transitionIn(text)
    // A process begins with a log that is loaded, or with a first state.
    if (this.#state && (end !== undefined || to?.first)) {
      const cuts = this.#reported.cuts?.filter(c => c.at > this.#changedAt)
      this.#reported = {...this.#born(line, this.#reported.recoveries + 1), cuts: cuts?.length ? cuts : undefined}
      this.#state = undefined
    }
    const told = this.#reported
    told.bytes = line.at + line.bytes + 1
    if (line.wallMs !== undefined) told.ended = line
    if (end !== undefined) told.entries = {...line, lastIndex: end - 1}
    const place = cutIn(text)
    if (place !== undefined) told.cuts = [...(told.cuts ?? []), {...line, place}]
    if (!to) return undefined
    this.#state = to
    this.#changedAt = line.at
    if (to.first) told.hardState = {...line, term: to.epoch, vote: to.vote}
    if (to.role === 'leader') told.leaderships.push({...line, term: to.epoch})
    return to
  }

  result(): LoggedRecovery {
    return structuredClone(this.#reported)
  }
}
