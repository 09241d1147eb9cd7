// Writes the files of a finding of `crash` or `restart`. Each finding has a folder, and a regression test beside it.
// Only their owner may read them, because they hold the program's data and output.
import {appendFileSync, mkdirSync, rmSync, writeFileSync} from 'node:fs'
import {dirname} from 'node:path'

/** The name of the bug report in a finding's folder. */
export const BUG_REPORT = 'report.md'

/** The path of the lab that repeats the finding in this folder. */
export function regressionTestOf(folder: string): string {
  return `${folder}.ts`
}

export function makeFindingFolder(folder: string): void {
  mkdirSync(folder, {recursive: true, mode: 0o700})
}

/** It creates the folder of the file if necessary, and makes a shell script executable. */
export function writeFindingFile(path: string, contents: string | Uint8Array): void {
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
