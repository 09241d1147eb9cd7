import type {Lacks} from '../contracts/capabilities.ts'
import {runCheck} from '../judge/check.ts'
import {HISTORY_CHECKS} from '../judge/check-groups.ts'
import {type CheckName, findCheck} from '../judge/checks/index.ts'
import type {About, Evidence, Operation} from '../judge/evidence.ts'
import {readHistory} from '../judge/history.ts'
import {recordCounts, recordCountsLine} from '../judge/record-counts.ts'
import {type Verdict, worstLoss, worstOfStep} from '../judge/verdict.ts'
import type {History} from './api.ts'

/** Combines all checks of a client history into one verdict, which has the worst result. */
export function historyVerdict(title: string, all: Evidence, about: About, again: string): Verdict {
  const evidence = about.topic === undefined ? all : {...all, history: all.history.filter(o => o.topic === about.topic)}
  // Group checks apply only if the load has consumer groups.
  const groups: CheckName[] = evidence.history.some(o => o.do === 'committed') ? ['group-offsets-kept'] : []
  const parts = [...HISTORY_CHECKS, ...groups]
    .map(findCheck)
    .flatMap(c => (c ? [runCheck(c, evidence, about, again)] : []))
  const result = worstOfStep(parts)
  const worst = parts.find(p => p.result === result) as Verdict
  return {...worst, check: 'H', title, loss: worstLoss(parts)}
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
  return {topic, operations, acknowledged, lost, readBack, summary, backgroundChecks, crowdChecks: backgroundChecks}
}
