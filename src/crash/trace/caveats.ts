// What a trace leaves open, so that a result does not claim more than was tried.
import {some} from '../../base/lists.ts'
import type {DiskHistory} from '../model/disk-history.ts'
import {filePattern} from './sites.ts'

export const UNOBSERVED_MAPPINGS = 'some mapped writes were seen only at their syncs'
const AIO_CAVEAT = 'No error was injected into the writes and fsyncs of Linux AIO.'

export function usesAio(disks: Iterable<DiskHistory>): boolean {
  return [...disks].some(({steps}) => steps.some(({operation}) => operation.isAsynchronous))
}

export function caveatsOf(disks: Iterable<DiskHistory>): string[] {
  const all = [...disks]
  const files = new Set(all.flatMap(disk => [...disk.unobserved.values()].map(filePattern)))
  return [
    files.size > 0 &&
      `Mapped writes to ${some([...files].sort())} were seen only at their syncs, because there was too much to compare at each operation. Their order among other operations was not tested.`,
    usesAio(all) && AIO_CAVEAT,
  ].filter(caveat => caveat !== false)
}
