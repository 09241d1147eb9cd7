import {existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, UsageError} from '../../../base/errors.ts'
import {RUN_TEST} from '../../../base/finding/folder.ts'
import {variablesOfLab} from '../../../base/finding/lab-file.ts'
import {saveNewFile} from '../../../base/io/node/new-file.ts'
import {oneLine} from '../../../base/one-line.ts'
import {slug} from '../../../base/slug.ts'
import {testCommand} from '../../../lab/request.ts'
import {BaseCommand} from '../../base.ts'
import {type StoredFinding, storedFinding} from '../../stored-finding.ts'

const FOLDER = 'crash-tests'
/** The name comes from report.json, so it must not lead out of the run folder. */
const TEST_IN_RUN = /^[\w-]+\/[\w-]+\.(ts|run\.json)$/
const NAME_OF_LAB = /(?<=\bname: ["'])[\w-]+(?=["'])/
const DEPENDS_ON_TIMING = 'This test repeats the faults, but not their timing. Run it several times with --runs.'

export default class FindingSave extends BaseCommand {
  static override summary = 'Copy the regression test of a finding into your project.'
  static override description = 'Run it in the directory in which the search was started, like the test itself.'
  static override usage = '[RUN] NUMBER [--to DIR]'
  static override examples = ['chronik finding save 2.1', `chronik verify ${FOLDER}`]
  static override strict = false
  static override flags = {
    to: Flags.string({helpValue: 'DIR', default: FOLDER, summary: "the folder of the project's tests"}),
  }

  protected async execute({to}: Interfaces.InferredFlags<typeof FindingSave.flags>): Promise<ExitCode> {
    const finding = storedFinding(this.words, 'chronik finding save --help')
    if (to === '') throw new UsageError('The name of the folder is empty.')
    const test = testOf(finding)
    const {name, of, test: path} = finding.verdict.finding ?? {}
    const isLab = !path?.endsWith(RUN_TEST)
    const extension = isLab ? 'ts' : RUN_TEST.slice(1)
    const needsEnv = variablesOfLab(test)
    const {file, isNew} = saveNewFile({folder: to, name: slug(String(name)), extension}, unused =>
      isLab ? test.replace(NAME_OF_LAB, unused) : test,
    )
    if (this.asJson) this.json({run: finding.report.run, number: finding.verdict.number, file, needsEnv})
    else this.out(oneLine(isNew ? `Saved ${file}` : `${file} has this test already.`))
    if (needsEnv.length > 0 && !this.asJson) this.out(`It needs these environment variables: ${needsEnv.join(', ')}`)
    if (of === 'faults' || of === 'run') this.inform([DEPENDS_ON_TIMING])
    this.next(oneLine(testCommand(to, finding.report.request ?? {})))
    return EXIT.ok
  }
}

function testOf({dir, report, verdict}: StoredFinding): string {
  const {test = ''} = verdict.finding ?? {}
  if (!TEST_IN_RUN.test(test) || !existsSync(join(dir, test)))
    throw new UsageError(`The run has no regression test for ${verdict.number}.`, oneLine(report.again))
  return readFileSync(join(dir, test), 'utf8')
}
