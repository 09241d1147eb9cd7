// The `wal` commands and `hardstate` for files that an engine's `disk` function decodes.
import type {DiskReader} from '../../../engines/disk-reader.ts'
import type {Inspector} from '../inspector.ts'
import type {Target} from '../targets.ts'
import {diff} from './diff.ts'
import {dump} from './dump.ts'
import {hardState} from './hardstate.ts'
import {Disk} from './sources.ts'
import {ls, verify} from './verify.ts'

export function engineInspector(reader: DiskReader, targets: readonly Target[]): Inspector {
  const disks = targets.map(target => new Disk(target, reader))
  return {
    ls: inspection => ls(disks, inspection),
    verify: (inspection, strict) => verify(disks, inspection, strict),
    dump: (inspection, options) => dump(disks, inspection, options),
    diff: inspection => diff(disks, inspection),
    hardState: (inspection, options) => hardState(disks, inspection, options),
  }
}
