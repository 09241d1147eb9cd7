// Gives a run its finding of rapid faults or of a schedule, and writes the folder of that finding.
import {join} from 'node:path'
import {FINDINGS_DIR} from '../base/contracts/finding.ts'
import {isWritten, regressionTestOf, writeFinding} from '../base/finding/folder.ts'
import {slug} from '../base/slug.ts'
import {filesLines} from '../checks/verdict.ts'
import {testCommand} from '../lab/request.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import type {HostLine} from '../lab/run-events.ts'
import {withFaultFinding} from '../report/fault-finding.ts'
import {type Report, verdictsOf} from '../report/report.ts'
import {acceptedOf} from './accepted-program.ts'
import {filesOf} from './explore/files.ts'
import {storedSetUp} from './explore/stored-run.ts'
import type {TestCase} from './explore/test-case.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** A regression test ends at its first failure, so it can afford to be long. */
const REPEATED_LEADER_CHANGES = 200

export function judgedSteps(run: ResolvedRun, steps: readonly StepReport[]): StepReport[] {
  return withFaultFinding(steps, {seed: run.request.seed, accepted: acceptedOf(run)})
}

/** The events for the last of these steps. A finding of rapid faults is shown at once, before the final read. */
export function endOfStep(run: ResolvedRun, steps: readonly StepReport[]): HostLine[] {
  const step = judgedSteps(run, steps)[steps.length - 1]
  const shown = step.checks.filter(({faults}) => faults?.isRapid).map(verdict => ({say: 'show', verdict}) as const)
  return [{say: 'stepDone', step}, ...shown]
}

/** Returns the report with the folder's name. A user's lab is its own regression test, so it gets no folder. */
export function withFindingFolder(report: Report, run: ResolvedRun, runDir: string): Report {
  const cause = verdictsOf(report).find(({faults}) => faults)
  if (!cause?.faults || run.lab.foreign) return report
  const name = slug(`${cause.faults.isRapid ? 'rapid' : 'schedule'} ${cause.check}`)
  const dir = `${FINDINGS_DIR}/${name}`
  const rerun = (lab: string): string => testCommand(lab, run.request)
  const testCase = run.testCase ?? rapidTestCase(report, runDir)
  const files = filesOf({name, testCase, report, cause})
  if (!isWritten(() => writeFinding(join(runDir, dir), files, {rerun}))) return report
  const lines = [...cause.lines, ...filesLines(dir, rerun(`RUN/${regressionTestOf(dir)}`))]
  const marked: NumberedVerdict = {...cause, lines, faults: {...cause.faults, dir}}
  const steps = report.steps.map(step => ({...step, checks: step.checks.map(one => (one === cause ? marked : one))}))
  return {...report, steps}
}

function rapidTestCase({request}: Report, runDir: string): TestCase {
  const leaderChanges = Math.max(REPEATED_LEADER_CHANGES, request?.leaderChanges ?? 0)
  return {...storedSetUp(runDir), incidents: [[{do: 'rapid', leaderChanges, patterns: 'all'}]]}
}
