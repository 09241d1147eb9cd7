// Writes the files of a finding. Each finding has a folder with its bug report, and a regression test beside it.
// Only their owner may read them, because they hold the program's data and output.
import {appendFileSync, mkdirSync, rmSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {systemCode} from '../errors.ts'
import {type BugReport, bugReportText, type Redact} from './bug-report.ts'

/** The name of the bug report in a finding's folder. */
export const BUG_REPORT = 'report.md'

/** What a search supplies for one finding. */
export interface FindingFiles {
  report: BugReport
  /** The source of the regression test. */
  test: string
  /** Further evidence, by its path in the folder. */
  evidence?: Readonly<Record<string, string>>
}

/** What the run contributes to the files of its findings. */
export interface FindingHost {
  /** The command that runs a lab on the run's program. */
  rerun(lab: string): string
  /** Removes the run's secrets from a text. Absent if the run has no secrets. */
  redact?: Redact
}

/** Writes the folder `dir` and its regression test, or replaces their files. */
export function writeFinding(dir: string, {report, test, evidence}: FindingFiles, {rerun, redact}: FindingHost): void {
  const file = basename(regressionTestOf(dir))
  const ofTest = {
    caption: `With chronik, the regression test ${file} repeats this. It passes once the bug is fixed:`,
    block: [rerun(`./${file}`)],
  }
  const text = bugReportText({...report, reproduce: [...report.reproduce, ofTest]}, redact)
  for (const [name, contents] of Object.entries({...evidence, [BUG_REPORT]: text}))
    writeFindingFile(join(dir, name), contents)
  writeFindingFile(regressionTestOf(dir), test)
}

/** The path of the lab that repeats the finding in this folder. */
export function regressionTestOf(folder: string): string {
  return `${folder}.ts`
}

export function makeFindingFolder(folder: string): void {
  mkdirSync(folder, {recursive: true, mode: 0o700})
}

/** It creates the folder of the file if necessary, and makes a shell script executable. */
export function writeFindingFile(path: string, contents: string): void {
  makeFindingFolder(dirname(path))
  writeFileSync(path, contents, {mode: path.endsWith('.sh') ? 0o700 : 0o600})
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
