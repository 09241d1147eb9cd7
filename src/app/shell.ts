import {execa} from 'execa'
import {timeoutClock} from '../base/io/node/timeout-clock.ts'
import {shellWord} from '../base/shell-word.ts'
import {fill, type Placeholders} from './placeholders.ts'

const TIMEOUT_MS = 20_000
const STDOUT_BYTES_MAX = 64 << 20
const STDERR_SHOWN = 400

export interface ShellOptions {
  cwd: string
  env: Record<string, string>
  /** Each is inserted as one quoted word. */
  placeholders: Placeholders
  input?: string
  signal: AbortSignal
}

/** Runs a command of the user's and returns its stdout. Throws with the end of its stderr if it fails. */
export async function runShell(
  command: string,
  {cwd, env, placeholders, input = '', signal}: ShellOptions,
): Promise<string> {
  signal.throwIfAborted()
  const words = Object.fromEntries(Object.entries(placeholders).map(([name, v]) => [name, shellWord(String(v))]))
  const options = {cwd, env, input, extendEnv: false, detached: true, maxBuffer: STDOUT_BYTES_MAX, reject: false}
  const child = execa('/bin/sh', ['-c', fill(command, words)], options)
  let isLate = false
  const kill = (): void => {
    isLate = true
    try {
      // The whole process group: a child of the shell would keep the pipes open.
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL')
    } catch {
      // It has exited already.
    }
  }
  const cancel = timeoutClock.after(TIMEOUT_MS, kill)
  signal.addEventListener('abort', kill)
  const {exitCode, stdout, stderr, isMaxBuffer, signal: killedBy} = await child
  cancel()
  signal.removeEventListener('abort', kill)
  if (isMaxBuffer) throw new Error(`it printed more than ${STDOUT_BYTES_MAX >> 20} MB`)
  if (exitCode === 0 && !isLate) return stdout
  const how = isLate ? 'timed out' : (killedBy ?? `exit ${exitCode}`)
  throw new Error(`${how}: ${stderr.trim().slice(-STDERR_SHOWN) || 'nothing on stderr'}`)
}
