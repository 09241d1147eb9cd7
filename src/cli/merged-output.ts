import type {NodeId} from '../base/ids.ts'
import {LastItems} from '../base/last-items.ts'
import {keptOutput} from '../cluster/output/kept-logs.ts'
import {type OutputLine, OutputReader} from '../cluster/output/reader.ts'
import type {JournalFile} from '../cluster/supervisor/journal-file.ts'
import {markText} from './journal-file.ts'

/** How much of a log's end is searched first for its last lines, and by which factor that grows. */
const FIRST_SEARCH_BYTES = 65_536
const SEARCH_GROWTH = 8

export type MergedLine = (OutputLine & {node: NodeId}) | {mark: string; wallMs: number}

export interface OutputSelection {
  sinceMs?: number
  /** Marks need not match it. */
  grep?: RegExp
  /** Of the lines that exist at the first call, only the last so many are yielded. */
  tail?: number
  /** The logs are those of a run's folder. */
  areCopies?: boolean
}

/** Follows the logs of several nodes and the marks of the journal, in the order of their times. */
export class MergedOutput {
  /** The nodes with lines that `sinceMs` has left out because they have no time. */
  readonly withoutTime = new Set<NodeId>()
  readonly #journal: JournalFile
  readonly #selection: OutputSelection
  readonly #readers: Array<{node: NodeId; reader: Pick<OutputReader, 'lines'>}>
  #tail: number | undefined

  constructor(logFiles: ReadonlyMap<NodeId, string>, journal: JournalFile, selection: OutputSelection) {
    this.#journal = journal
    this.#selection = selection
    this.#tail = selection.tail
    this.#readers = [...logFiles].map(([node, logFile]) => ({
      node,
      reader: selection.areCopies
        ? {lines: () => keptOutput(logFile)}
        : new OutputReader(logFile, {lastBytes: this.#bytesOfTail(logFile)}),
    }))
  }

  /** The lines that are new since the last call. `OutputReader` describes the option. */
  lines(options: {isLastCall: boolean}): Iterable<MergedLine> {
    const outputs = this.#readers.map(({node, reader}) => this.#selected(node, reader.lines(options)))
    const lines = merged([this.#marks(), ...outputs])
    const tail = this.#tail
    this.#tail = undefined
    return tail === undefined ? lines : lastOf(lines, tail)
  }

  /** How many bytes at the end of a log hold enough selected lines for the tail. Undefined: all of them. */
  #bytesOfTail(logFile: string): number | undefined {
    if (this.#tail === undefined) return undefined
    for (let lastBytes = FIRST_SEARCH_BYTES; ; lastBytes *= SEARCH_GROWTH) {
      const reader = new OutputReader(logFile, {lastBytes})
      if (reader.readsWholeLog) return undefined
      let count = 0
      for (const line of reader.lines()) if (this.#isSelected(line)) count++
      if (count >= this.#tail) return lastBytes
    }
  }

  *#selected(node: NodeId, lines: Iterable<OutputLine>): Generator<MergedLine> {
    for (const line of lines) {
      if (this.#isSelected(line)) yield {...line, node}
      else if (line.wallMs === undefined && this.#selection.sinceMs !== undefined) this.withoutTime.add(node)
    }
  }

  #isSelected({wallMs, text}: OutputLine): boolean {
    const {sinceMs, grep} = this.#selection
    const isInTime = sinceMs === undefined || (wallMs !== undefined && wallMs >= sinceMs)
    return isInTime && (grep?.test(text) ?? true)
  }

  *#marks(): Generator<MergedLine> {
    const {sinceMs = 0} = this.#selection
    for (const event of this.#journal.events())
      if (event.kind === 'mark' && event.wallMs >= sinceMs) yield {mark: markText(event), wallMs: event.wallMs}
  }
}

/** The lines of one source stay in their order, even if their times go back. */
function* merged(sources: ReadonlyArray<Iterator<MergedLine, void>>): Generator<MergedLine> {
  const heads = sources.map(source => source.next().value)
  for (;;) {
    let earliest: MergedLine | undefined
    for (const head of heads) if (head && (!earliest || (head.wallMs ?? 0) < (earliest.wallMs ?? 0))) earliest = head
    if (!earliest) return
    yield earliest
    const source = heads.indexOf(earliest)
    heads[source] = sources[source].next().value
  }
}

function lastOf(lines: Iterable<MergedLine>, count: number): MergedLine[] {
  const last = new LastItems<MergedLine>(count)
  for (const line of lines) last.add(line)
  return last.items
}
