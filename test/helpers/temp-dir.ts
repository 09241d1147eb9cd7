import {mkdtempSync, realpathSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {removeAtEndOfRun} from './no-left-overs.ts'

const created: string[] = []

/** Creates an empty folder, and returns its real path. The folder is removed after the last test of the file. */
export function tempDir(parent: string = tmpdir(), prefix = 'chronik-test-'): string {
  const dir = realpathSync(mkdtempSync(join(parent, prefix)))
  created.push(dir)
  removeAtEndOfRun(dir)
  return dir
}

export function removeTempDirs(): void {
  for (const dir of created.splice(0)) rmSync(dir, {recursive: true, force: true, maxRetries: 5})
}
