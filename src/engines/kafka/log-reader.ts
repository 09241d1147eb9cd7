import type {LoggedRecovery, OutputLine} from '../api.ts'
import {CLUSTER_METADATA} from './contract.ts'
import {cutIn, loadedEnd, type Transition, transitionIn} from './log.ts'

/** Extracts the state of the last incarnation from a Kafka node's log. */
export class KafkaLogReader {
  readonly #file: string
  #reported: LoggedRecovery
  #state: Transition | undefined
  /** The position of the last line with a state change. */
  #changedAt = 0

  /** `file`: the log's name in reports. `from`: the byte at which this incarnation begins. */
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
    // An incarnation begins with the loading of the metadata log, or with an initial state.
    if (this.#state && (end !== undefined || to?.first)) {
      const cuts = this.#reported.cuts?.filter(c => c.at > this.#changedAt)
      this.#reported = {...this.#born(line, this.#reported.recoveries + 1), cuts: cuts?.length ? cuts : undefined}
      this.#state = undefined
    }
    const logged = this.#reported
    logged.bytes = line.at + line.bytes + 1
    if (line.wallMs !== undefined) logged.ended = line
    if (end !== undefined) logged.entries = {...line, lastIndex: end - 1}
    const place = cutIn(text)
    if (place !== undefined) logged.cuts = [...(logged.cuts ?? []), {...line, place}]
    if (!to) return undefined
    this.#state = to
    this.#changedAt = line.at
    if (to.first) logged.hardState = {...line, term: to.epoch, vote: to.vote}
    if (to.role === 'leader') logged.leaderships.push({...line, term: to.epoch})
    return to
  }

  result(): LoggedRecovery {
    return structuredClone(this.#reported)
  }
}
