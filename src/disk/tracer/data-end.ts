import {spawnSync} from 'node:child_process'
import {fstatSync} from 'node:fs'
import {tracerPath} from './tracer-path.ts'

/** A smaller file is read in less time than a process takes to start. */
const LARGE_BYTES = 8 << 20

/**
 * An offset from which an open file has only zeros: the start of its last hole, or of its preallocated rest. Node.js
 * cannot ask for those, so it is the file's size where the tracer does not run. This moves the descriptor's position.
 */
export function dataEnd(fd: number): number {
  const {size} = fstatSync(fd)
  if (size < LARGE_BYTES || process.platform !== 'linux') return size
  const {status, stdout} = spawnSync(tracerPath(), ['--print-data-end'], {
    stdio: [fd, 'pipe', 'ignore'],
    encoding: 'utf8',
  })
  return status === 0 ? Number(stdout) : size
}
