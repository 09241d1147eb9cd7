import {Flags, type Interfaces} from '@oclif/core'
import {ChronikError, EXIT, type ExitCode} from '../../../base/errors.ts'
import {oneLine} from '../../../base/one-line.ts'
import {contractOf} from '../../../engines/index.ts'
import type {Report} from '../../../report/report.ts'
import {jobsOf} from '../../../run/batch/schedule.ts'
import {failuresOfRun, incidentOf} from '../../../run/explore/failures.ts'
import {ScheduleFinding} from '../../../run/explore/finding.ts'
import {LabRunner, type RunResult, type Subject} from '../../../run/explore/runner.ts'
import {asExecuted} from '../../../run/explore/shrink.ts'
import {storedTestCase} from '../../../run/explore/stored-run.ts'
import type {TestCase} from '../../../run/explore/test-case.ts'
import {plantNamed} from '../../../run/plants.ts'
import {engineOptionsAsTyped} from '../../../run/resolved-run.ts'
import {BaseCommand} from '../../base.ts'
import {chosenEngines} from '../../engine-choice.ts'
import {findingParagraphs, reduceFlags, reduceOptions} from '../../findings.ts'
import {clearLine, showProgress, showRunEvent} from '../../progress.ts'
import {reportedRun} from '../../reported-run.ts'
import type {VerifyFlags} from '../../verify/flags.ts'
import {mergeSettings, storedCall} from '../../verify/stored-requests.ts'

const ATTEMPTS = 3

export default class ReportShrink extends BaseCommand {
  static override summary = 'Shrink the faults of a failed chaos or explore run to a short lab.'
  static override usage = '[RUN] [--shrink-for DUR] [--replays N] [--set K=V]... [--out DIR]'
  static override examples = ['chronik report shrink', 'chronik report shrink latest --shrink-for 30m']
  static override strict = false
  static override flags = {
    ...reduceFlags,
    set: Flags.string({
      helpValue: 'K=V',
      multiple: true,
      multipleNonGreedy: true,
      summary: 'a secret setting of the run, which its report does not store',
    }),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof ReportShrink.flags>): Promise<ExitCode> {
    const {dir, id, report} = reportedRun(this.words, 'chronik report shrink -h')
    const refusal = (why: string, next?: string): ChronikError =>
      new ChronikError('CHRONIK_CANNOT_SHRINK', EXIT.labState, `Cannot shrink ${oneLine(id)}: ${why}.`, {next})
    if (report.result !== 'fail') throw refusal('it did not fail', 'chronik report ls')
    if (failuresOfRun(report).length === 0) throw refusal('it only timed out on a busy machine')
    const call = await storedCall(report)
    if (!call || !report.cluster?.scratch) throw refusal('it did not test a broker on a temporary cluster')
    const testCase = storedTestCase(dir)
    if (!testCase) throw refusal('its actions were not recorded, so run it again', oneLine(report.again))
    const options = reduceOptions(flags)
    const subject = await this.#subject(report, call.flags, flags.set)
    const runner = new LabRunner(subject, line => showRunEvent(this.screen, line))
    this.onInterrupt(() => runner.interrupt())
    try {
      const run = await this.#reproduce(runner, testCase, report)
      if (!run) return EXIT.interrupted
      const executed = asExecuted(testCase, run.steps, incidentOf(run.failures[0], run.report))
      const finding = new ScheduleFinding({...run, testCase: executed, number: 0}, runner, options.outDir)
      if (!this.asJson) this.out(`reproduced: ${oneLine(finding.summary.text)}`)
      await finding.reduce({
        ...options,
        jobs: jobsOf(contractOf(subject)).min,
        progress: text => showProgress(this.screen, text),
      })
      clearLine(this.screen)
      if (this.asJson) this.json(finding.summary)
      else for (const paragraph of findingParagraphs(finding)) this.out(...paragraph)
      return runner.isInterrupted ? EXIT.interrupted : EXIT.ok
    } finally {
      runner.close()
    }
  }

  /** Replays the whole schedule until it fails as the stored run did. Undefined if interrupted. */
  async #reproduce(runner: LabRunner, testCase: TestCase, report: Report): Promise<RunResult | undefined> {
    const keys = failuresOfRun(report).map(failure => failure.key)
    const names = new Set(failuresOfRun(report).map(({name}) => name))
    for (let attempt = 1; attempt <= ATTEMPTS; attempt++) {
      showProgress(this.screen, `replaying the whole run, attempt ${attempt} of ${ATTEMPTS}`)
      const run = await runner.run(testCase, report.seed, {
        keep: ({failures}) => failures.some(({key}) => keys.includes(key)),
      })
      clearLine(this.screen)
      if (runner.isInterrupted) return undefined
      const failures = run.failures.filter(failure => keys.includes(failure.key))
      if (failures.length > 0) return {...run, failures}
      const {error, exitCode} = run.report
      if (error && run.steps.length === 0)
        throw new ChronikError(error.code, exitCode, error.message, {next: error.next})
    }
    const message = `The failure (${[...names].join(', ')}) did not recur in ${ATTEMPTS} replays of the run's faults.`
    throw new ChronikError('CHRONIK_NOT_REPRODUCED', EXIT.unknown, message)
  }

  async #subject(report: Report, stored: VerifyFlags, set: string[] | undefined): Promise<Subject> {
    const flags = {...stored, set: mergeSettings(stored.set, set)}
    const [engine] = await chosenEngines(flags)
    // The generated lab has other defaults than the suite that ran.
    const {nodes = 0, controllers} = report.cluster ?? {}
    const options = {
      nodes: nodes - (controllers ?? 0),
      controllers,
      ...engineOptionsAsTyped(engine, flags),
      plant: flags.plant && (await plantNamed(flags.plant, engine)),
      promise: flags.promise,
      fileSystem: flags['file-system'],
      rate: report.load?.rate,
    }
    return {...engine, options, who: this.requester}
  }
}
