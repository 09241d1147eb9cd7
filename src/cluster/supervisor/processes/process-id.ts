import {spawnSync} from 'node:child_process'
import {readdirSync, readFileSync} from 'node:fs'
import {executable} from '../../../base/io/node/on-path.ts'

/** Identifies a process by pid and start time, because pids are reused. */
export interface ProcessId {
  pid: number
  startTime: string
}

/** `ps` prints times in the caller's time zone and locale, which can differ from one command to the next. */
const FIXED_FORMAT = {TZ: 'UTC0', LC_ALL: 'C'}
/** Marks a start time in that format. Earlier releases stored local time. */
const UTC = ' UTC'

/** The start time in the system's own format; undefined if there is no such process, or it is a zombie. */
export function startTimeOf(pid: number): string | undefined {
  if (process.platform === 'linux') {
    try {
      const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
      // The name in parentheses may hold any character, so fields are counted from the last parenthesis.
      const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
      return fields[0] === 'Z' || fields[0] === 'X' ? undefined : fields[19]
    } catch {
      return undefined
    }
  }
  const time = startTimeByPs(pid, FIXED_FORMAT)
  return time ? time + UTC : undefined
}

/** Empty: no such process. Undefined: `ps` failed. */
function startTimeByPs(pid: number, env: NodeJS.ProcessEnv): string | undefined {
  const text = askPs(['stat', 'lstart'], pid, env)
  return text?.startsWith('Z') ? '' : text?.replace(/^\S+\s+/, '')
}

/** Is this process stopped by SIGSTOP? */
export function isStopped({pid}: Pick<ProcessId, 'pid'>): boolean {
  try {
    if (process.platform === 'linux') {
      // A traced thread shows `t` instead of `T`, but also while the tracer looks at one of its system calls.
      const states = readdirSync(`/proc/${pid}/task`).map(thread => {
        const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8')
        return stat[stat.lastIndexOf(')') + 2]
      })
      return states[0] === 'T' || states.every(state => state === 't')
    }
    return askPs(['stat'], pid)?.startsWith('T') ?? false
  } catch {
    return false
  }
}

/** Where there is no /proc. Without execa, because every command loads this file, and most start no process. */
function askPs(fields: readonly string[], pid: number, env: NodeJS.ProcessEnv = {}): string | undefined {
  const args = [...fields.flatMap(field => ['-o', `${field}=`]), '-p', String(pid)]
  const {status, stdout, stderr} = spawnSync(executable('ps'), args, {encoding: 'utf8', env: {...process.env, ...env}})
  // A silent exit 1 means that no process matched.
  return status === 0 || (status === 1 && stderr === '') ? stdout.trim() : undefined
}

/** Whether the pid still belongs to this process. Undefined: that cannot be determined. */
function matches({pid, startTime}: ProcessId): boolean | undefined {
  if (process.platform === 'linux') return startTimeOf(pid) === startTime
  const isUtc = String(startTime).endsWith(UTC)
  const time = startTimeByPs(pid, isUtc ? FIXED_FORMAT : {})
  return time === undefined ? undefined : time !== '' && startTime === (isUtc ? time + UTC : time)
}

/** In doubt, a pid that exists counts as alive: callers take over the locks and delete the data of dead processes. */
export function isAlive(id: ProcessId): boolean {
  return matches(id) ?? (id.pid > 0 && signalPid(id.pid, 0))
}

/** Sends a signal only if the pid still belongs to this process. False: it has exited. */
export function signalProcess(id: ProcessId, signal: NodeJS.Signals): boolean {
  return matches(id) === true && signalPid(id.pid, signal)
}

/** The caller must know that the pid has not been reused. */
export function signalPid(pid: number, signal: NodeJS.Signals | 0): boolean {
  try {
    process.kill(pid, signal)
    return true
  } catch {
    return false
  }
}
