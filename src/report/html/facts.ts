import {existsSync} from 'node:fs'
import {join} from 'node:path'
import type {Operation} from '../../checks/evidence.ts'
import {crashOf, isFoundBySearch, isViolation, restartOf} from '../../checks/verdict.ts'
import {type LogCapture, readCaptures} from '../../lab/evidence/log-captures/file.ts'
import {readEvidence, type StoredEvidence} from '../../lab/evidence/stored-evidence.ts'
import type {NumberedVerdict, StepReport} from '../../lab/results.ts'
import {findingsIn} from '../findings.ts'
import {type Report, verdictsOf} from '../report.ts'
import {cut} from '../text.ts'
import {axisOf, type LogLine, logsOf, spanOf} from './timeline.ts'

/** An action or observation. `at` is milliseconds since the start of the run. */
export interface Done {
  at: number
  kind: string
  text: string
}

/** Details that the page reads from the run folder. Missing evidence is omitted, and is never an error. */
export class PageFacts {
  readonly dir: string
  readonly stored: StoredEvidence | undefined
  readonly logs: ReadonlyMap<number, LogLine[]>
  readonly captures: LogCapture[]
  /** The run has searched crash states or restarts, on clusters other than the one whose evidence is stored. */
  readonly hasSearch: boolean
  /** The lab's own cluster was idle, so its evidence is left out. */
  readonly isSearchOnly: boolean
  /** The search has run a command, so it has no nodes to name. */
  readonly isOfCommand: boolean
  /** The argument that selects the run: its id, or the name of the folder that the user has chosen. */
  readonly run: string
  /** The finding of the search with which the page opens. */
  readonly headline: NumberedVerdict | undefined
  readonly firstFailure: NumberedVerdict | undefined
  /** The first sentence of the page is that finding's harm. */
  readonly leadsWithHarm: boolean
  /** `report check` has something to read. */
  readonly hasEvidence: boolean
  /** False for a store or a queue, whose topics and offsets only chronik knows. */
  readonly hasOffsets: boolean
  readonly #report: Report
  readonly #timeOf: StoredEvidence['timeOf']

  constructor(report: Report, dir: string) {
    this.dir = dir
    this.run = /^\d{4}-\d\d-\d\dT/.test(report.run) ? report.run : `./${report.run}`
    const stored = readable(dir)
    this.#report = report
    this.#timeOf = axisOf(report, stored)
    const verdicts = verdictsOf(report)
    this.firstFailure = findingsIn(verdicts).find(([v]) => v.result === 'fail')?.[0]
    const first =
      this.firstFailure ?? (report.result === 'pass' || report.partial ? verdicts.find(isViolation) : undefined)
    const {history = [], calls = [], starts = []} = stored?.evidence ?? {}
    const wasUsed = history.length + calls.length + starts.length > 0 || verdicts.some(v => v.check !== 'lab-assertion')
    this.headline = first && isFoundBySearch(first) ? first : undefined
    this.leadsWithHarm = this.headline !== undefined && !report.interrupted
    this.isOfCommand = report.cluster?.command !== undefined
    this.hasSearch = report.coverage !== undefined || verdicts.some(v => isFoundBySearch(v) || v.restartCounts)
    this.isSearchOnly = this.hasSearch && !wasUsed
    this.hasEvidence = !verdicts.some(v => restartOf(v) ?? v.restartCounts)
    this.hasOffsets = !stored?.judged.some(({about}) => about.lacks?.offsets !== undefined)
    this.stored = this.isSearchOnly ? undefined : stored
    this.captures = this.isSearchOnly
      ? []
      : readCaptures(dir).filter(({check}) => !verdicts.some(v => crashOf(v) && v.number === check))
    this.logs = this.isSearchOnly ? new Map() : logsOf(dir, this.#timeOf)
  }

  operation(number: number): Operation | undefined {
    return this.stored?.evidence.history[number - 1]
  }

  judgedAt(v: NumberedVerdict, step: StepReport): number {
    const judged = this.stored?.judged.find(j => j.number === v.number)
    return judged?.atMs ?? spanOf(this.#report, step)?.to ?? Number.POSITIVE_INFINITY
  }

  /** When this node was started again in this step. */
  startOf(node: number, step: StepReport): number | undefined {
    const [from, to] = this.#span(step)
    return this.stored?.evidence.starts.find(s => s.node === node && s.orderedAtMs >= from && s.orderedAtMs <= to)
      ?.orderedAtMs
  }

  /** What happened in a step, in order: the journal, and how much was written meanwhile. */
  done(step: StepReport): Done[] {
    const [from, to] = this.#span(step)
    const within = (at: number): boolean => at >= from - 1 && at <= to + 1
    const events = (this.stored?.evidence.events ?? []).map(e => ({
      at: this.#timeOf(e.wallMs),
      kind: e.kind as string,
      text: cut(e.text),
    }))
    const windows = (this.stored?.evidence.windows ?? []).map(w => ({
      at: w.toMs,
      kind: 'load',
      text: `${w.acknowledged} writes acknowledged ${cut(w.what)} (${w.wanted} required)`,
    }))
    return [...events, ...windows].filter(d => within(d.at)).sort((a, b) => a.at - b.at)
  }

  #span(step: StepReport): [number, number] {
    const {from = 0, to = -1} = spanOf(this.#report, step) ?? {}
    return [from, to]
  }
}

function readable(dir: string): StoredEvidence | undefined {
  if (!existsSync(join(dir, 'report.json'))) return undefined
  try {
    return readEvidence(dir, {lists: false})
  } catch {
    return undefined
  }
}
