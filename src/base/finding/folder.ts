// Writes the files of a finding. Each finding has a folder with its bug report, and a regression test beside it.
// Only their owner may read them, because they hold the program's data and output.
import {appendFileSync, mkdirSync, rmSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {systemCode} from '../errors.ts'
import {knownSecrets} from '../redaction/known-secrets.ts'
import {type BugReport, bugReportText} from './bug-report.ts'
import {secretsOfLab} from './lab-file.ts'
import {variablesOfScript, withVariablesRequired} from './secret-variables.ts'

/** The name of the bug report in a finding's folder. */
export const BUG_REPORT = 'report.md'

/** The ending of a regression test that names a suite or a lab, with its seed and options. */
export const RUN_TEST = '.run.json'
const LAB_TEST = '.ts'

export interface RegressionTest {
  extension: typeof LAB_TEST | typeof RUN_TEST
  source: string
}

export function labTest(source: string): RegressionTest {
  return {extension: LAB_TEST, source}
}

/** What a search supplies for one finding. */
export interface FindingFiles {
  report: BugReport
  /** Absent: only the command of the run repeats it. */
  test?: RegressionTest
  /** Further evidence, by its path in the folder. */
  evidence?: Readonly<Record<string, string>>
}

/** What the run contributes to the files of its findings. */
export interface FindingHost {
  /** The command that runs a lab on the run's program. */
  rerun(lab: string): string
}

/** Writes the folder `dir` and its regression test, or replaces their files. */
export function writeFinding(dir: string, {report, test, evidence}: FindingFiles, {rerun}: FindingHost): void {
  const file = basename(dir) + test?.extension
  const ofTest = test && {
    caption: `With chronik, the regression test ${file} repeats this. It passes once the bug is fixed:`,
    block: [rerun(`./${file}`)],
  }
  const scripts = Object.entries(evidence ?? {}).flatMap(([name, contents]) => (isShellScript(name) ? contents : []))
  const variables = [...new Set([...secretsOfLab(test?.source ?? ''), ...scripts.flatMap(variablesOfScript)])]
  const ofSecrets =
    variables.length > 0 && `Secrets are read from these environment variables: ${variables.join(', ')}.`
  const text = bugReportText({...report, reproduce: [...report.reproduce, ofTest, ofSecrets]})
  for (const [name, contents] of Object.entries({...evidence, [BUG_REPORT]: text}))
    writeFindingFile(join(dir, name), contents)
  if (test) writeFindingFile(dir + test.extension, test.source)
}

/** The path of the lab that repeats the finding in this folder. */
export function regressionTestOf(folder: string): string {
  return folder + LAB_TEST
}

export function makeFindingFolder(folder: string): void {
  mkdirSync(folder, {recursive: true, mode: 0o700})
}

/** It creates the folder of the file if necessary, makes a shell script executable, and redacts a log. */
export function writeFindingFile(path: string, contents: string): void {
  makeFindingFolder(dirname(path))
  if (isShellScript(path)) writeFileSync(path, withVariablesRequired(contents), {mode: 0o700})
  else writeFileSync(path, path.endsWith('.log') ? knownSecrets.redactOutput(contents) : contents, {mode: 0o600})
}

function isShellScript(path: string): boolean {
  return path.endsWith('.sh')
}

export function appendToFindingFile(path: string, text: string): void {
  makeFindingFolder(dirname(path))
  appendFileSync(path, text, {mode: 0o600})
}

export function removeFinding(folder: string): void {
  for (const path of [folder, regressionTestOf(folder)]) rmSync(path, {recursive: true, force: true})
}

/** Returns false if the files could not be written. A full disk must not prevent the verdict. */
export function isWritten(write: () => void): boolean {
  try {
    write()
    return true
  } catch (error) {
    if (systemCode(error) === undefined) throw error
    return false
  }
}
