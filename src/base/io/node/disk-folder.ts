// Chooses where a program under test keeps its files. tmpfs accepts calls that ext4 and XFS refuse, such as an
// unaligned read with O_DIRECT, and refuses others that they accept, so a program can behave differently there.
import {accessSync, constants, statfsSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {systemCode} from '../../errors.ts'

/** tmpfs and ramfs. */
const IN_MEMORY = [0x01021994, 0x858458f6]
/** Systems that keep /tmp in memory have this on a disk. */
const ON_DISK = '/var/tmp'

export function isInMemory(path: string): boolean {
  return process.platform === 'linux' && IN_MEMORY.includes(statfsSync(path).type)
}

/** Returns the directory for temporary files, or /var/tmp if only that is on a disk. */
export function diskFolder(preferred = tmpdir()): string {
  try {
    if (!isInMemory(preferred) || isInMemory(ON_DISK)) return preferred
    accessSync(ON_DISK, constants.W_OK)
    return ON_DISK
  } catch (error) {
    if (systemCode(error) === undefined) throw error
    return preferred
  }
}
