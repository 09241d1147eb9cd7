// The engine files that runs on this machine have used. A run may come from a stranger, and may name any path. So a
// stored run only selects one of these files, which the user has already chosen to execute.
import {createHash} from 'node:crypto'
import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {makeFolder} from '../base/io/node/make-folder.ts'
import {engineFilesRoot} from '../cluster/supervisor/registry.ts'

/** What a run stores in place of the file's path. */
export function engineFileId(path: string): string {
  return createHash('sha256').update(path).digest('hex')
}

export function rememberEngineFile(path: string, root = engineFilesRoot()): void {
  try {
    makeFolder(root)
    writeFileSync(join(root, engineFileId(path)), path, {mode: 0o600})
  } catch {
    // A run with `--out` needs no state directory. Its disks are then read with `--engine`.
  }
}

/** Undefined unless a run on this machine has used the file, and it still exists. */
export function rememberedEngineFile(id: string, root = engineFilesRoot()): string | undefined {
  if (!/^[0-9a-f]{64}$/.test(id) || !existsSync(join(root, id))) return undefined
  const path = readFileSync(join(root, id), 'utf8')
  return existsSync(path) ? path : undefined
}
