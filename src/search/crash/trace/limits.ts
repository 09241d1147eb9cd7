// What a trace leaves open, so that a result does not claim more than was tried.

import type {Limit} from '../../../base/contracts/limits.ts'
import {some} from '../../../base/lists.ts'
import type {DiskHistory} from '../../../disk/power-loss/states/disk-history.ts'
import {isWrite} from '../../../disk/power-loss/states/step.ts'
import {IO_URING_REFUSED} from '../../../disk/tracer/control.ts'
import {filePattern, siteOf} from '../../../disk/tracer/sites.ts'

export const UNOBSERVED_MAPPINGS = 'some mapped writes were seen only at their syncs'

export const IO_URING_LIMIT: Limit = {
  id: 'io-uring',
  what: 'io_uring',
  why: `${IO_URING_REFUSED}. The program ran without it.`,
}

export const MEMORY_DISK_LIMIT: Limit = {
  id: 'memory-disk',
  what: 'a real disk',
  why: 'The files of the program were in memory, where some calls work differently than on ext4 and XFS. Set TMPDIR to a directory on a disk.',
}

const AIO_LIMIT: Limit = {
  id: 'aio-errors',
  what: 'errors of Linux AIO',
  why: 'No error was injected into the writes and fsyncs of Linux AIO.',
}

export function limitsOf(disks: Iterable<DiskHistory>): Limit[] {
  const all = [...disks]
  const usesAio = all.some(({steps}) => steps.some(({operation}) => operation.isAsynchronous))
  return [...mappingLimitOf(all), ...(usesAio ? [AIO_LIMIT] : [])]
}

function mappingLimitOf(disks: readonly DiskHistory[]): Limit[] {
  const unobserved = disks.flatMap(disk => [...disk.unobserved.values()].map(filePattern))
  const writes = disks.flatMap(({steps}) => steps.filter(step => step.operation.isMapped && isWrite(step)))
  const files = [...unobserved, ...writes.map(({operation}) => siteOf(operation).file)]
  if (files.length === 0) return []
  const listed = (names: string[]): string => some([...new Set(names)].sort())
  const sentences = [
    `Mapped writes to ${listed(files)} were seen only at file operations and acknowledgements, so no crash fell between two of them.`,
    unobserved.length > 0 &&
      `Those to ${listed(unobserved)} were seen only at their syncs, because there was too much to compare at each operation.`,
  ]
  return [{id: 'mapped-writes', what: 'the order of mapped writes', why: sentences.filter(Boolean).join(' ')}]
}
