import {readdirSync} from 'node:fs'
import {basename} from 'node:path'
import {execaSync} from 'execa'
import {kernelText} from '../../../base/io/node/kernel-text.ts'
import {executable} from '../../../base/io/node/on-path.ts'

export interface ProcessRow {
  pid: number
  parent: number
  name: string
  /** The start time; on Linux, in clock ticks since boot. */
  started: number
}

/** A process, and `forkCount` at its start. */
interface Origin {
  pid: number
  forks: number
}

/** Every process that has not exited. Those that started before `since` may be left out, which is much faster. */
export function processTable(since?: Origin): ProcessRow[] {
  if (process.platform !== 'linux') return tableByPs()
  const pids = readdirSync('/proc').map(Number)
  const [from, to] = (since && pidsSince(since)) ?? [1, Infinity]
  return pids.filter(pid => from <= pid && pid <= to).flatMap(rowByProc)
}

/** How many processes and threads the machine has started; NaN if that is not known. */
export function forkCount(): number {
  return Number(/^processes ([1-9]\d*)/m.exec(kernelText('/proc/stat'))?.[1])
}

/** Linux assigns pids in increasing order. Undefined: they may have wrapped around. */
function pidsSince({pid, forks}: Origin): [from: number, to: number] | undefined {
  const last = Number(kernelText('/proc/sys/kernel/ns_last_pid'))
  const areFew = forkCount() - forks < Number(kernelText('/proc/sys/kernel/pid_max')) / 4
  return areFew && pid <= last ? [pid, last] : undefined
}

function rowByProc(pid: number): ProcessRow[] {
  const stat = kernelText(`/proc/${pid}/stat`)
  const nameEnd = stat.lastIndexOf(')')
  const {0: state, 1: parent, 17: threads, 19: started} = stat.slice(nameEnd + 2).split(' ', 20)
  // The main thread may be a zombie while other threads still write, or hold locks and ports.
  if (stat === '' || ('ZX'.includes(state) && Number(threads) <= 1)) return []
  const name = stat.slice(stat.indexOf('(') + 1, nameEnd)
  return [{pid, parent: Number(parent), name, started: Number(started)}]
}

function tableByPs(): ProcessRow[] {
  const fields = ['pid', 'ppid', 'stat', 'lstart', 'comm'].flatMap(field => ['-o', `${field}=`])
  const {stdout} = execaSync(executable('ps'), ['-A', ...fields], {env: {LC_ALL: 'C'}, reject: false})
  return (stdout ?? '').split('\n').flatMap(line => {
    const [pid, parent, state, ...rest] = line.trim().split(/\s+/)
    if (!state || state.startsWith('Z')) return []
    const started = Date.parse(rest.slice(0, 5).join(' '))
    const name = basename(rest.slice(5).join(' '))
    return [{pid: Number(pid), parent: Number(parent), name, started}]
  })
}

/** The children of a process's main thread, without reading the whole table. Empty if the kernel does not list them. */
export function childrenOfMainThread(pid: number): number[] {
  return kernelText(`/proc/${pid}/task/${pid}/children`).split(' ').map(Number).filter(Boolean)
}
