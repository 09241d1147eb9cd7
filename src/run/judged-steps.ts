// Gives the steps of a run their findings, while it goes on and at its end.
import type {Claim} from '../base/contracts/claims.ts'
import type {OpenItem} from '../base/contracts/work.ts'
import {labelled} from '../checks/verdict.ts'
import {runName} from '../lab/request.ts'
import type {StepReport} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import {verdictsOf} from '../report/report.ts'
import {withFindings} from '../report/run-findings.ts'
import {acceptedOf} from './accepted-program.ts'
import type {HostEvents} from './host-events.ts'
import type {ResolvedRun} from './resolved-run.ts'

export function judgedSteps(run: ResolvedRun, {steps, end}: Pick<HostEvents, 'steps' | 'end'>): StepReport[] {
  const withLater = steps.map(step => ({
    ...step,
    checks: step.checks.map(verdict => {
      const later = labelled('later', end?.afterwards?.[verdict.number]).map(line => ({
        ...line,
        context: true as const,
      }))
      return later.length > 0 ? {...verdict, lines: [...verdict.lines, ...later]} : verdict
    }),
  }))
  const {lab, request, app} = run
  return withFindings(withLater, {
    suite: lab.name,
    seed: request.seed,
    request,
    accepted: acceptedOf(run),
    mayAccept: !app,
  })
}

/** The events for the last step so far. A finding of rapid faults is shown at once, before the final read. */
export function endOfStep(run: ResolvedRun, events: Pick<HostEvents, 'steps' | 'end'>): HostLine[] {
  const step = judgedSteps(run, events)[events.steps.length - 1]
  const shown = step.checks.filter(({finding}) => finding?.of === 'faults' && finding.details.isRapid)
  return [{say: 'stepDone', step}, ...shown.map(verdict => ({say: 'show', verdict}) as const)]
}

/** The user has accepted that a failure ends the faults, and the last line says so. That waives what was to follow. */
export function claimsAfterAccepted(steps: readonly StepReport[], {end}: Pick<HostEvents, 'end'>): Claim[] | undefined {
  const verdicts = verdictsOf({steps})
  const areAccepted = verdicts.some(({accepted}) => accepted) && verdicts.every(({result}) => result !== 'fail')
  if (!end?.claims?.length) return undefined
  return end.claims.map(claim =>
    areAccepted && claim.reason === 'after a failure' ? {...claim, result: 'waived', reason: undefined} : claim,
  )
}

/** An accepted failure may have ended its lab. The run then has no verdict on the remaining steps. */
export function openAfterAccepted(
  run: ResolvedRun,
  steps: readonly StepReport[],
  {end}: Pick<HostEvents, 'end'>,
): OpenItem[] {
  const hasAccepted = verdictsOf({steps}).some(({accepted, finding}) => accepted && finding?.of === 'run')
  if (!hasAccepted || !end?.hasEndedEarly) return []
  const name = runName({suite: run.lab.name, request: run.request})
  return [{kind: 'suite', name, result: 'open', reason: 'after a failure', detail: 'an accepted finding has ended it'}]
}
