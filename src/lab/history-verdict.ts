import type {Lacks} from '../base/contracts/capabilities.ts'
import {runCheck} from '../checks/check.ts'
import {HISTORY_CHECKS} from '../checks/check-groups.ts'
import {type CheckName, findCheck} from '../checks/definitions/index.ts'
import type {About, Evidence, Operation} from '../checks/evidence.ts'
import {readHistory} from '../checks/history.ts'
import {recordCounts, recordCountsLine} from '../checks/record-counts.ts'
import {type Verdict, worstLoss, worstOfStep} from '../checks/verdict.ts'
import type {History} from './api.ts'

/** Combines all checks of a client history into one verdict, which has the worst result. It counts writes. */
export function historyVerdict(title: string, all: Evidence, about: About, again: string): Verdict {
  const evidence = about.topic === undefined ? all : {...all, history: all.history.filter(o => o.topic === about.topic)}
  // Group checks apply only if the load has consumer groups.
  const groups: CheckName[] = evidence.history.some(o => o.do === 'committed') ? ['group-offsets-kept'] : []
  const parts = [...HISTORY_CHECKS, ...groups]
    .map(findCheck)
    .flatMap(c => (c ? [runCheck(c, evidence, about, again)] : []))
  const result = worstOfStep(parts)
  const worst = parts.find(p => p.result === result) as Verdict
  const anomalies = worst.anomalies && parts.flatMap(part => (part.result === result && part.anomalies) || [])
  const occasions = result === 'pass' ? (parts.find(p => p.check === 'no-lost-write')?.occasions ?? 0) : undefined
  return {...worst, check: 'history', title, anomalies, loss: worstLoss(parts), occasions}
}

/** A history in the form of the lab API. */
export function labHistory(
  topic: string,
  operations: readonly Operation[],
  lacks: Lacks,
  backgroundChecks: readonly CheckName[] = [],
): History {
  const {acknowledged, lost, readBack} = readHistory(operations)
  const summary = recordCountsLine(recordCounts(operations, lacks))
  return {topic, operations, acknowledged, lost, readBack, summary, backgroundChecks}
}
