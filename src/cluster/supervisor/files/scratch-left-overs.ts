import {lstatSync, readdirSync} from 'node:fs'
import {join} from 'node:path'
import {diskFolder} from '../../../base/io/node/disk-folder.ts'
import {SCRATCH_PREFIX} from '../up.ts'
import {lockHolder} from './lock.ts'

/** The supervisor of a younger directory may not have started yet. */
const YOUNG_MS = 60_000

/** The directories of this user's temporary clusters whose supervisor was killed. */
export function scratchLeftOvers(now: number, root = diskFolder()): string[] {
  const me = process.getuid?.()
  return readdirSync(root)
    .filter(name => name.startsWith(SCRATCH_PREFIX))
    .map(name => join(root, name))
    .filter(dir => {
      const stat = lstatSync(dir, {throwIfNoEntry: false})
      return stat?.isDirectory() && stat.uid === (me ?? stat.uid) && now - stat.mtimeMs > YOUNG_MS && !lockHolder(dir)
    })
    .sort()
}
