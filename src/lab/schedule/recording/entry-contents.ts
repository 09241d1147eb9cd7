// Finds the entries that hold the clients' writes, by their keys and values. No two writes of a run have the same.
import {partitionPoint} from '../../../base/lists.ts'
import {oneLine} from '../../../base/one-line.ts'
import type {Call, Evidence, Operation} from '../../../checks/evidence.ts'
import type {Acknowledgement, EntryId} from '../../../checks/raft/recording.ts'
import {valueWords} from '../../../checks/words.ts'
import type {FoundEntry} from './stored-state-reader.ts'

/** A shorter text could occur in an entry by chance. */
const CHARACTERS_MIN = 8

interface AcknowledgedWrite extends Omit<Acknowledgement, 'entries'> {
  sentAtMs: number
  /** Its entry holds all of these. */
  texts: string[]
}

/** A value that the program compresses or encodes is not found, and its write is left out. */
export class EntryContents {
  /** In the order in which they were first stored. */
  readonly #entries: Array<EntryId & {atMs: number; content: Buffer}> = []
  readonly #known = new Set<string>()

  add({content, from: index, term}: FoundEntry, atMs: number): void {
    if (this.#known.has(`${index} ${term}`)) return
    this.#known.add(`${index} ${term}`)
    this.#entries.push({index, term, atMs, content})
  }

  acknowledgementsIn(
    fromMs: number,
    toMs: number,
    {calls, history}: Pick<Evidence, 'calls' | 'history'>,
  ): Acknowledgement[] {
    const isInPeriod = ({endedAtMs = Infinity, invokedAtMs, result}: Call | Operation): boolean =>
      result === 'ok' && fromMs <= invokedAtMs && endedAtMs <= toMs
    const writes = [...calls.filter(isInPeriod).flatMap(putOf), ...history.filter(isInPeriod).flatMap(sendOf)]
    return writes.flatMap(({sentAtMs, texts, ...write}) => {
      if (texts.join('').length < CHARACTERS_MIN) return []
      const [from, to] = [sentAtMs, write.atMs].map(ms => partitionPoint(this.#entries, entry => entry.atMs <= ms))
      const holding = this.#entries.slice(from, to).filter(({content}) => texts.every(text => content.includes(text)))
      return holding.length === 0 ? [] : {...write, entries: holding.map(({index, term}) => ({index, term}))}
    })
  }
}

function putOf({endedAtMs, f, invokedAtMs, node, number, request, workload}: Call): AcknowledgedWrite[] {
  if (workload !== 'kv' || f !== 'put') return []
  const {key, value} = request as {key: string; value: string}
  return [
    {atMs: endedAtMs, node, call: number, request: `put ${oneLine(key)}`, sentAtMs: invokedAtMs, texts: [key, value]},
  ]
}

function sendOf(operation: Operation): AcknowledgedWrite[] {
  const {acks = -1, endedAtMs = Infinity, invokedAtMs, node, number, value} = operation
  if (operation.do !== 'send' || acks !== -1 || value === undefined) return []
  const request = `write of ${valueWords(value)}`
  return [{atMs: endedAtMs, node, operation: number, request, sentAtMs: invokedAtMs, texts: [value]}]
}
