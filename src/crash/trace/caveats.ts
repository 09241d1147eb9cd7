// What a trace leaves open, so that a result does not claim more than was tried.
import {some} from '../../judge/words.ts'
import type {DiskHistory} from '../model/disk-history.ts'
import {filePattern} from './sites.ts'

export const UNOBSERVED_MAPPINGS = 'some mapped writes were seen only at their syncs'
export const AIO_CAVEAT = 'No error was injected into the writes and fsyncs of Linux AIO.'

export function caveatsOf(disks: Iterable<DiskHistory>): string[] {
  const all = [...disks]
  const files = new Set(all.flatMap(disk => [...disk.unobserved.values()].map(filePattern)))
  const hasAio = all.some(({steps}) => steps.some(({operation}) => operation.isAsynchronous))
  return [
    files.size > 0 &&
      `Mapped writes to ${some([...files].sort())} were seen only at their syncs, because there was too much to compare at each operation. Their order among other operations was not tested.`,
    hasAio && AIO_CAVEAT,
  ].filter(caveat => caveat !== false)
}
