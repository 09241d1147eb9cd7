// Writes the evidence of a Raft group step by step. Each step takes one millisecond.
import {appendRun, type TermRun} from '../../../src/base/term-runs.ts'
import {runCheck} from '../../../src/checks/check.ts'
import {raftRules} from '../../../src/checks/definitions/raft-rules.ts'
import type {PushedChange} from '../../../src/checks/evidence.ts'
import type {LogRecording, LogWrite} from '../../../src/checks/raft/recording.ts'
import {changeBetween} from '../../../src/checks/raft/stored-log.ts'
import {about, evidence} from '../evidence.ts'

/** The terms of a log's entries, from index 1 on. */
export function runsOf(terms: readonly number[]): TermRun[] {
  const runs: TermRun[] = []
  for (const [at, term] of terms.entries()) appendRun(runs, {from: at + 1, to: at + 1, term})
  return runs
}

type Stored = {term: number; vote: number; log: number[]; snapshot: number}

/** It begins in term 1, which n1 leads. Every log has two entries of that term. */
export class RecordedCluster {
  nowMs = 0
  readonly recording: LogRecording
  readonly reports: PushedChange[] = []
  readonly #stored = new Map<number, Stored>()

  constructor(nodes = 3) {
    const ids = Array.from({length: nodes}, (_, at) => at + 1)
    for (const node of ids) this.#stored.set(node, {term: 1, vote: 1, log: [1, 1], snapshot: 0})
    const first = ids.map(node => ({node, term: 1, vote: 1, runs: runsOf([1, 1]), snapshot: 0}))
    this.recording = {group: 'g', fromMs: 0, toMs: 1_000, first, writes: [], acknowledgements: [], unreadMs: 0}
    this.reportsLeader(1)
  }

  writes(node: number, change: Partial<Stored>, more: Partial<LogWrite> = {}): this {
    const before = this.#stored.get(node) as Stored
    const {log, ...after} = {...before, ...change}
    this.#stored.set(node, {...after, log})
    const logChange = changeBetween(runsOf(before.log), runsOf(log))
    this.recording.writes.push({node, atMs: ++this.nowMs, ...after, ...logChange, ...more})
    return this
  }

  /** These nodes store the log, one after the other. */
  store(nodes: readonly number[], log: number[]): this {
    for (const node of nodes) this.writes(node, {log})
    return this
  }

  /** The first node campaigns, and the others vote for it. */
  elect([candidate, ...voters]: readonly number[], term: number): this {
    for (const node of [candidate, ...voters]) this.writes(node, {term, vote: candidate})
    return this
  }

  reportsLeader(node: number, commit = 0): this {
    return this.reportsState(node, 'leader', commit)
  }

  reportsState(node: number, role: string, commit: number, more = {}): this {
    const {log, term, vote} = this.#stored.get(node) as Stored
    const report = {group: 'g', node, role, term, vote, commit, lastIndex: log.length, atMs: ++this.nowMs, ...more}
    this.reports.push(report as PushedChange)
    return this
  }

  acknowledges(node: number, index: number, term: number): this {
    const {acknowledgements} = this.recording
    const call = acknowledgements.length + 1
    acknowledgements.push({atMs: ++this.nowMs, node, call, request: 'put k', entries: [{index, term}]})
    return this
  }

  get evidence() {
    return evidence({recordings: [{...this.recording}], changes: this.reports})
  }

  verdict(rules: object = {}) {
    const engine = {...about.engine, rules: {...about.engine.rules, ...rules}}
    return runCheck(raftRules, this.evidence, {...about, engine}, '')
  }

  /** The first broken rule and its node, or else the result. A recording without a new entry counts as a pass. */
  outcome(rules?: object): string {
    const {result, story} = this.verdict(rules)
    return story?.broken ? `n${story.broken.node} ${story.broken.rule}` : result === 'not applicable' ? 'pass' : result
  }
}
