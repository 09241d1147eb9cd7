// Files that an engine's `disk` function decodes.
import type {DiskReader} from '../../../engines/disk-reader.ts'
import type {Inspector} from '../inspector.ts'
import type {Target} from '../targets.ts'
import {replicaSets} from './diff.ts'
import {dump} from './dump.ts'
import {stateHistory, storedStates} from './hardstate.ts'
import {Disk} from './sources.ts'
import {checkFiles} from './verify.ts'

export function engineInspector(reader: DiskReader, targets: readonly Target[]): Inspector {
  const disks = targets.map(target => new Disk(target, reader))
  return {
    checkFiles: ({group}) => checkFiles(disks, group),
    replicaSets: async ({group}) => replicaSets(disks, group),
    storedStates: ({group}) => storedStates(disks, group),
    stateHistory: ({group}) => stateHistory(disks, group),
    dump: ({group}, options, output) => dump(disks, group, options, output),
  }
}
