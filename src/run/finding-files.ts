// Writes the folders of the findings that no search has written: those of suites, labs, sessions and random faults.
import {FINDINGS_DIR} from '../base/contracts/finding.ts'
import {type FindingFiles, type RegressionTest, RUN_TEST} from '../base/finding/folder.ts'
import {readSpecFile, specPath} from '../cluster/supervisor/files/spec.ts'
import {engineWord} from '../engines/index.ts'
import {FindingReporter} from '../lab/finding-reporter.ts'
import {hasCommand, type RunOptions, rerunCommand, testCommand} from '../lab/request.ts'
import type {NumberedVerdict} from '../lab/results.ts'
import {bugReportOf} from '../report/bug-report.ts'
import {type Report, verdictsOf} from '../report/report.ts'
import {filesOf} from './explore/files.ts'
import {storedSetUp, storedTestCase} from './explore/stored-run.ts'
import type {TestCase} from './explore/test-case.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** A regression test ends at its first failure, so it can afford to be long. */
const REPEATED_LEADER_CHANGES = 200

/** `run` is absent for directories that chronik has only read. */
export function withFindingFiles(report: Report, runDir: string, run?: ResolvedRun): Report {
  const reporter = new FindingReporter({
    runDir,
    shownDir: 'RUN',
    rerun: test => (run ? commandOf(test, run) : report.again),
  })
  const names: string[] = []
  const saved = new Map<NumberedVerdict, NumberedVerdict>()
  for (const verdict of verdictsOf(report)) {
    if (verdict.finding?.of !== 'run' && verdict.finding?.of !== 'faults') continue
    const {name} = verdict.finding
    const earlier = names.filter(other => other === name).length
    names.push(name)
    const folder = earlier === 0 ? name : `${name}-${earlier + 1}`
    const files = filesOfFinding({name: folder, report, cause: verdict}, runDir, run)
    saved.set(verdict, reporter.withFiles(verdict, reporter.save(`${FINDINGS_DIR}/${folder}`, files)))
  }
  return {
    ...report,
    steps: report.steps.map(step => ({...step, checks: step.checks.map(one => saved.get(one) ?? one)})),
  }
}

function filesOfFinding(
  found: {name: string; report: Report; cause: NumberedVerdict},
  runDir: string,
  run: ResolvedRun | undefined,
): FindingFiles {
  const {cause, report} = found
  const testCase = run && testCaseOf(cause, run, runDir)
  if (testCase) return filesOf({...found, testCase})
  const reproduce = [{caption: 'This command of the test tool chronik has found it:', block: [report.again]}]
  return {report: bugReportOf(report, cause, {reproduce}), test: run && runTestOf(run)}
}

/** Undefined: the test repeats the whole suite or lab. */
function testCaseOf({finding}: NumberedVerdict, run: ResolvedRun, runDir: string): TestCase | undefined {
  if (run.lab.isSession) return sessionTestCase(runDir)
  if (run.testCase || run.lab.foreign || finding?.of !== 'faults') return run.testCase
  const leaderChanges = Math.max(REPEATED_LEADER_CHANGES, run.request.leaderChanges ?? 0)
  return {...storedSetUp(runDir), incidents: [[{do: 'rapid', leaderChanges, patterns: 'all'}]]}
}

function sessionTestCase(runDir: string): TestCase | undefined {
  const testCase = storedTestCase(runDir)
  return testCase?.incidents.length ? testCase : undefined
}

/** A service and a command are given by flags that such a test cannot hold. */
function runTestOf({app, lab, request}: ResolvedRun): RegressionTest | undefined {
  if (app || lab.isSession || hasCommand(request)) return undefined
  const {suite, seed, nodes, controllers, brief, leaderChanges, acks, incidents, noRerun} = request
  const {powerLoss, fileSystem, promise, rate} = request
  const options = {
    nodes,
    controllers,
    brief,
    leaderChanges,
    acks,
    incidents,
    noRerun,
    powerLoss,
    fileSystem,
    promise,
    rate,
  }
  return {extension: RUN_TEST, source: `${JSON.stringify({schema: 1, suite, seed, ...options}, null, 2)}\n`}
}

/** The test of a session runs on a temporary cluster like the session's. That of a suite runs where the suite did. */
function commandOf(test: string, {cluster, lab, request}: ResolvedRun): string {
  if (!cluster) return testCommand(test, request)
  const spec = readSpecFile(specPath(cluster.dir))
  if (!lab.isSession || !spec || spec.engineOptions?.attached)
    return rerunCommand({suite: test, cluster: request.cluster, dir: request.dir, seed: ''}, {hasSeed: false})
  const options: RunOptions = {engine: engineWord(spec), plant: spec.plant, promise: request.promise}
  return testCommand(test, options)
}
