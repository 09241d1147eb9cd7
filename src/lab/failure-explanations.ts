// Adds to a lab's failures what the run knows of their circumstances: faults, leaders, kills, and later recoveries.
import type {GroupName} from '../base/ids.ts'
import type {Evidence, FaultRecord} from '../checks/evidence.ts'
import type {Verdict} from '../checks/verdict.ts'
import {afterwardsOf} from './afterwards.ts'
import {damageLines} from './failure-context.ts'
import type {KillTraces} from './kill-traces.ts'
import type {NumberedVerdict} from './results.ts'
import {revertedLines} from './reverted-operations.ts'
import type {Incidents} from './schedule/incidents.ts'
import {explanationOf} from './schedule/story/explanation.ts'
import {recordedFaults} from './schedule/story/recorded-faults.ts'

export interface ExplainedRun {
  evidence: Evidence
  killTraces?: KillTraces
  now(): number
  /** Those that have been recorded so far. */
  verdicts(): readonly NumberedVerdict[]
}

export interface Circumstances {
  /** The Raft group of the story, unless the failure names another. */
  group: GroupName
  faultsOfStep: readonly FaultRecord[]
  /** Present if they have the story. */
  incidents?: Incidents
  /** The failure is not about the lab's own cluster. */
  isOfOtherCluster: boolean
}

export class FailureExplanations {
  readonly #run: ExplainedRun
  readonly #failedAtMs = new Map<string, number>()

  constructor(run: ExplainedRun) {
    this.#run = run
  }

  /** Adds the faults and the leaders at the time of a failure, and what the faults have done to the files. */
  explain(verdict: Verdict, {faultsOfStep, group, incidents, isOfOtherCluster}: Circumstances): void {
    const {evidence, now} = this.#run
    const [first] = verdict.anomalies ?? []
    if (incidents) Object.assign(verdict, incidents.explain(verdict))
    else if (!isOfOtherCluster && evidence.faults.length > 0) {
      const timeline = {faultsFor: recordedFaults.bind(undefined, evidence)}
      Object.assign(verdict, explanationOf(verdict, {group, evidence, timeline, nowMs: now()}))
    }
    const reverted = first && !isOfOtherCluster ? revertedLines(first, evidence.faults) : []
    verdict.lines = [...verdict.lines, ...reverted, ...damageLines(faultsOfStep)]
  }

  /** Adds the kills that may have caused a loss. Several checks report the same loss, and only the first gets them. */
  addKills(verdict: Verdict): void {
    if (!showsLoss(verdict)) return
    const {loss, result} = verdict
    const earlier = this.#run.verdicts()
    // The disks have shown what became of the write, or which rule was broken.
    if (verdict.story?.entry || earlier.some(v => v.story?.broken)) return
    if (loss && earlier.some(v => v.kills && v.result === result && v.loss?.summary === loss.summary)) return
    const kills = this.#run.killTraces?.before(verdict, this.#run.evidence) ?? []
    if (kills.length > 0) verdict.kills = kills
  }

  /** The verdict with this number has failed just now. */
  failed(number: string): void {
    this.#failedAtMs.set(number, this.#run.now())
  }

  /** By the number of each failure: whether its nodes have recovered since. */
  get afterwards(): Record<string, string[]> {
    const failed = this.#run.verdicts().flatMap(({nodes, number}) => {
      const atMs = this.#failedAtMs.get(number)
      return atMs === undefined
        ? []
        : [[number, nodes.flatMap(node => afterwardsOf(node, atMs, this.#run.evidence) ?? [])]]
    })
    return Object.fromEntries(failed)
  }
}

/** A workload's anomalies count too: a lost write may show only as a stale read. */
function showsLoss({anomalies = [], loss, result}: Verdict): boolean {
  const mayBeLoss = anomalies.some(
    ({facts, harm}) => harm === 'loss' || (facts.workload !== undefined && harm !== 'timeout'),
  )
  return loss !== undefined || (result === 'fail' && mayBeLoss)
}
