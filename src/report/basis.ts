import {NEED_NAMES, NEEDS, type Need} from '../base/contracts/capabilities.ts'
import type {EvidenceSource} from '../checks/check.ts'
import {CHECKS} from '../checks/definitions/index.ts'
import type {Verdict} from '../checks/verdict.ts'

/** The evidence on which a run's result is based. */
export interface Basis {
  /** The kinds of evidence on which a check passed or failed. */
  evidence: EvidenceSource[]
  /** The unmet needs that made a step or a check not applicable. */
  lacks: Need[]
  /** `client history only; no Raft state, no disk reader` */
  summary: string
}

const SOURCES: readonly EvidenceSource[] = ['client history', 'Raft state', 'disk contents']

/** Undefined if no check reached a verdict. `ownChecks` names the evidence of the checks that the lab made itself. */
export function basisOf(verdicts: readonly Verdict[], ownChecks = "the lab's own checks"): Basis | undefined {
  const decided = verdicts.filter(v => v.result === 'pass' || v.result === 'fail' || v.loss)
  if (decided.length === 0) return undefined
  const used = new Set(decided.map(sourceOf))
  const evidence = SOURCES.filter(source => used.has(source))
  const lacks = NEED_NAMES.filter(need => verdicts.some(v => v.lacks === need))
  const last = evidence.at(-1) ?? (used.has('lab-assertion') ? ownChecks : 'process state')
  const sources = evidence.length > 1 ? `${evidence.slice(0, -1).join(', ')} and ${last}` : `${last} only`
  const absent = [...new Set(lacks.map(need => NEEDS[need].absent))].join(', ')
  return {evidence, lacks, summary: absent ? `${sources}; ${absent}` : sources}
}

/** The checks that are not registered are those of workloads, and the combined check of a history. */
function sourceOf({check, source}: Verdict): EvidenceSource | 'lab-assertion' {
  if (check === 'lab-assertion') return source ?? check
  return CHECKS.get(check)?.source ?? 'client history'
}
