import {messageOf} from '../base/errors.ts'
import {byTopic} from './by-topic.ts'
import type {CheckId} from './check-ids.ts'
import {sourceOf, unmetNeedOf} from './check-needs.ts'
import type {About, Evidence, EvidenceSet} from './evidence.ts'
import {type Judgement, notOffered, unknown, type Verdict} from './verdict.ts'

/**
 * One check. `needs` names the evidence that it cannot do without: if that is missing or empty, the result is unknown.
 * `judge` is pure. The capabilities that a check needs are listed in check-needs.ts.
 */
export interface Check {
  id: CheckId
  title: string
  needs: ReadonlyArray<keyof EvidenceSet>
  judge(evidence: Evidence, about: About): Judgement
}

/** In the reason for an unknown verdict, this comes before what the cluster cannot show. */
export const WOULD_NEED = 'it would need'

/** Runs one check. Missing evidence, or an error in the check, is unknown and never a pass. */
export function runCheck(c: Check, evidence: Evidence, about: About, again: string): Verdict {
  return {check: c.id, title: c.title, again, ...judgeIfOffered(c, evidence, about)}
}

function judgeIfOffered(c: Check, evidence: Evidence, about: About): Judgement {
  const unmet = unmetNeedOf(c.id, about.lacks)
  if (!unmet) return judgeSafely(c, evidence, about)
  // An anomaly that clients observed counts, whatever the broker says it supports.
  const observed = sourceOf(c.id) === 'client history' ? judgeSafely(c, evidence, about) : undefined
  return observed && (observed.result === 'fail' || observed.loss) ? observed : notOffered(unmet)
}

function judgeSafely(c: Check, evidence: Evidence, about: About): Judgement {
  const never = about.lacking?.[c.id]
  if (never !== undefined) return unknown({expected: c.title, seen: 'no evidence', because: `${WOULD_NEED} ${never}`})
  const missing = c.needs.filter(need => evidence[need].length === 0)
  if (missing.length > 0)
    return unknown({
      expected: `evidence: ${c.needs.join(', ')}`,
      seen: `missing: ${missing.join(', ')}`,
      because: `no evidence was collected for ${missing.join(' and ')}${wouldNeed(about, ...missing)}`,
    })
  try {
    return c.judge(byTopic(evidence), about)
  } catch (error) {
    return unknown({expected: c.title, seen: 'the check threw an error', because: messageOf(error)})
  }
}

/** `; it would need …`, or nothing. */
export function wouldNeed({lacking}: About, ...kinds: string[]): string {
  const needs = [...new Set(kinds.flatMap(kind => lacking?.[kind] ?? []))]
  return needs.length > 0 ? `; ${WOULD_NEED} ${needs.join(', and ')}` : ''
}
