// Marks a process and all its descendants, on Linux. The mark is a random, very high soft RLIMIT_RSS, which Linux does
// not enforce. Unlike a parent, a session or an environment variable, it survives daemonizing and setproctitle, and
// unlike a cgroup it needs no privileges.
import {randomInt} from 'node:crypto'
import {kernelText} from './kernel-text.ts'

/** In KiB, from 1 PiB upwards. */
export function newMark(): number | undefined {
  return process.platform === 'linux' ? randomInt(2 ** 40, 2 ** 43) : undefined
}

const limitPattern = (mark: number): string => `^Max resident set  *${mark * 1024} `

export function hasMark(pid: number, mark: number): boolean {
  return new RegExp(limitPattern(mark), 'm').test(kernelText(`/proc/${pid}/limits`))
}

/** A shell command that marks its shell. It has no effect if the hard limit is lower. */
export function markCommand(mark: number): string {
  return `ulimit -S -m ${mark} 2>/dev/null`
}

/** A shell command that kills every marked process. */
export function killMarkedCommand(mark: number): string {
  return `kill -KILL $(grep -ls '${limitPattern(mark)}' /proc/[0-9]*/limits | cut -d/ -f3)`
}
