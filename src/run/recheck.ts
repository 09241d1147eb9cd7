import {EXCUSES} from '../base/contracts/anomaly.ts'
import {SHARED_WORKLOAD_NAMES} from '../base/contracts/workload-names.ts'
import {asAccepted} from '../checks/accepted-findings.ts'
import {type Check, runCheck} from '../checks/check.ts'
import {CHECKS} from '../checks/definitions/index.ts'
import type {Verdict} from '../checks/verdict.ts'
import {asJudged, type StoredEvidence} from '../lab/evidence/stored-evidence.ts'
import {historyVerdict} from '../lab/history-verdict.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {type Report, verdictsOf} from '../report/report.ts'
import {BUILT_IN_WORKLOADS} from '../workloads/built-in.ts'
import type {AnyWorkload} from '../workloads/calls/definition.ts'
import {checkNameOf, checkOf} from '../workloads/calls/workload-check.ts'

/** One verdict of a stored run, judged again. */
export interface Rechecked {
  was: NumberedVerdict
  /** Undefined: it cannot be judged again, because the lab compared something itself, or its evidence was not kept. */
  now?: Verdict
  /** Why not. */
  why?: string
  same: boolean
}

/**
 * Judges every verdict of a report again, on the evidence that the run left behind. Pure checks, so the same evidence
 * gives the same verdict. `own`: the user's workloads. Code is never loaded from a run folder, which may be foreign.
 */
export function recheck(
  report: Report,
  stored: StoredEvidence | undefined,
  own: readonly AnyWorkload[] = [],
): Rechecked[] {
  return verdictsOf(report).map((was): Rechecked => {
    if (report.cluster?.command) return {was, why: 'a command leaves no history', same: true}
    if (was.check === 'lab-assertion') return {was, why: 'asserted by the lab', same: true}
    if (EXCUSES.some(excuse => excuse === was.reason))
      return {was, why: 'it is unknown for a reason outside its evidence', same: true}
    const judged = stored?.judged.find(j => j.number === was.number)
    const check = CHECKS.get(was.check) ?? workloadCheckOf(was, own)
    if (!check && was.check.startsWith(checkNameOf('')))
      return {was, why: 'its workload needs --workload FILE', same: true}
    if (!stored || !judged || (!check && was.check !== 'history'))
      return {was, why: 'its evidence was not stored', same: true}
    const evidence = asJudged(stored, judged)
    const found =
      was.check === 'history' || !check
        ? historyVerdict(was.title, evidence, judged.about, was.again)
        : runCheck(check, evidence, judged.about, was.again)
    const now = was.accepted && found.result === 'fail' ? {...asAccepted(found, was.accepted), limit: was.limit} : found
    return {was, now, same: substanceOf(now) === substanceOf(was)}
  })
}

function workloadCheckOf({check, title}: Verdict, own: readonly AnyWorkload[]): Check | undefined {
  // Only its title tells a built-in workload from a user's with the same name.
  const builtIn = Object.values(BUILT_IN_WORKLOADS).filter(
    one => !SHARED_WORKLOAD_NAMES.includes(one.name) || one.title === title,
  )
  const workload = [...builtIn, ...own].find(({name}) => checkNameOf(name) === check)
  return workload && checkOf(workload)
}

/** What a verdict found, without its wording, which changes between releases. */
function substanceOf({result, nodes, loss, cites}: Verdict): string {
  const evidence = cites.map(({note, ...cite}) => JSON.stringify(Object.entries(cite).sort()))
  return JSON.stringify([result, nodes, loss?.permitted, evidence.sort()])
}
