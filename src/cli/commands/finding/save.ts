import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {Flags, type Interfaces} from '@oclif/core'
import {EXIT, type ExitCode, environmentError, UsageError} from '../../../base/errors.ts'
import {regressionTestOf} from '../../../base/finding/folder.ts'
import {makeFolder} from '../../../base/io/node/make-folder.ts'
import {oneLine} from '../../../base/one-line.ts'
import {slug} from '../../../base/slug.ts'
import {findingOf} from '../../../checks/verdict.ts'
import {testCommand} from '../../../lab/request.ts'
import {BaseCommand} from '../../base.ts'
import {type StoredFinding, storedFinding} from '../../stored-finding.ts'

const FOLDER = 'crash-tests'
/** The name comes from report.json, so it must not lead out of the run folder. */
const FINDING_FOLDER = /^[\w-]+\/[\w-]+$/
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
    const {file, isNew} = save(testOf(finding), nameOf(finding), to)
    if (this.asJson) this.json({run: finding.report.run, number: finding.verdict.number, file})
    else this.out(oneLine(isNew ? `Saved ${file}` : `${file} has this test already.`))
    if (finding.verdict.faults) this.inform([DEPENDS_ON_TIMING])
    this.next(oneLine(testCommand(to, finding.report.request ?? {})))
    return EXIT.ok
  }
}

function testOf({dir, verdict}: StoredFinding): string {
  const folder = findingOf(verdict)?.dir ?? ''
  const path = join(dir, regressionTestOf(folder))
  if (!FINDING_FOLDER.test(folder) || !existsSync(path))
    throw new UsageError(`The run has no regression test for ${verdict.number}.`, 'chronik report show')
  return readFileSync(path, 'utf8')
}

/** `not-synced-wal-log`. The number that a finding has in its run means nothing in a project. */
function nameOf({verdict: {crash, restart, faults}}: StoredFinding): string {
  if (crash) return slug(`${crash.cause ?? crash.harm ?? 'crash'} ${crash.file ?? ''}`)
  return slug(restart ? `restart ${restart.kind}` : basename(faults?.dir ?? ''))
}

/** It never replaces a file. */
function save(source: string, name: string, folder: string): {file: string; isNew: boolean} {
  try {
    makeFolder(folder)
    for (let nth = 1; ; nth++) {
      const unique = nth === 1 ? name : `${name}-${nth}`
      const file = join(folder, `${unique}.ts`)
      const contents = source.replace(NAME_OF_LAB, unique)
      if (!existsSync(file)) {
        writeFileSync(file, contents, {flag: 'wx'})
        return {file, isNew: true}
      }
      if (readFileSync(file, 'utf8') === contents) return {file, isNew: false}
    }
  } catch (error) {
    throw environmentError(error, folder) ?? error
  }
}
