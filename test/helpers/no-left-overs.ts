import {randomBytes} from 'node:crypto'
import {appendFileSync, existsSync, readdirSync, readFileSync, rmSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import type {TestProject} from 'vitest/node'

interface MarkedProcess {
  pid: number
  startTime: string
  command: string
}

/** The commands of chronik's own processes. Others, such as a helper of the bundler, do not fail the run. */
const OWN_COMMAND = /chronik|dist\/|bin\/run|node-planted|supervisor/
/** After an interrupt, the supervisors get this long to remove their temporary clusters. */
const GRACE_MS = 10_000
const POLL_MS = 100

/**
 * Every process that a test starts carries CHRONIK_TEST_RUN. After the last test none of them may be alive:
 * those that are get ended (by pid and start time) and the run fails. Each run has its own value, so runs can share a
 * machine.
 */
export default function setup(root: TestProject): () => void {
  const id = randomBytes(8).toString('hex')
  process.env.CHRONIK_TEST_RUN = id
  process.env.CHRONIK_TEST_FOLDERS = join(tmpdir(), `chronik-test-folders-${id}`)
  // A command that a test runs in its own process would otherwise read the clusters of the user.
  process.env.XDG_STATE_HOME = join(tmpdir(), `chronik-test-state-${id}`)
  removeAtEndOfRun(process.env.XDG_STATE_HOME)

  // After a signal, Vitest exits without any teardown, and the clusters of the tests would keep running.
  const interrupt = (): void => {
    stopAll(id)
    for (const project of [root, ...root.vitest.projects]) removeAtEndOfRun(project.tmpDir)
    removeFolders()
    process.exit(130)
  }
  process.on('SIGINT', interrupt).on('SIGTERM', interrupt)

  return () => {
    process.off('SIGINT', interrupt).off('SIGTERM', interrupt)
    // Test workers themselves inherit the mark; they end with this process.
    const alive = withMark(id).filter(({pid, command}) => parentOf(pid) !== process.pid && OWN_COMMAND.test(command))
    kill(alive, 'SIGKILL')
    removeFolders()
    if (alive.length > 0) {
      process.exitCode = 1
      throw new Error(`left running by the tests: ${alive.map(p => `${p.pid} (${p.command})`).join(', ')}`)
    }
  }
}

/** The folder is removed even if its `afterAll` does not run: after a signal, or if its file's tests are all skipped. */
export function removeAtEndOfRun(dir: string): void {
  const list = process.env.CHRONIK_TEST_FOLDERS
  if (list) appendFileSync(list, `${dir}\n`)
}

function removeFolders(): void {
  const list = process.env.CHRONIK_TEST_FOLDERS
  if (!list || !existsSync(list)) return
  const folders = readFileSync(list, 'utf8').split('\n').filter(Boolean)
  for (const path of [...folders, list]) rmSync(path, {recursive: true, force: true, maxRetries: 5})
}

/** This blocks, because Vitest would exit at the next turn of the event loop. */
function stopAll(id: string): void {
  const isSupervisor = ({command}: MarkedProcess): boolean => /dist\/supervisor\./.test(command)
  const asked = new Set<number>()
  const deadline = performance.now() + GRACE_MS
  // A process can start another one before it ends, so each round searches again.
  for (let alive = withMark(id); alive.length > 0 && performance.now() < deadline; alive = withMark(id)) {
    for (const one of alive.filter(({pid}) => !asked.has(pid))) {
      kill([one], isSupervisor(one) ? 'SIGTERM' : 'SIGKILL')
      asked.add(one.pid)
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS)
  }
  kill(withMark(id), 'SIGKILL')
}

function kill(processes: readonly MarkedProcess[], signal: NodeJS.Signals): void {
  for (const {pid, startTime} of processes) {
    if (startTimeOf(pid) !== startTime) continue
    try {
      process.kill(pid, signal)
    } catch {
      // It ended in between.
    }
  }
}

function withMark(id: string): MarkedProcess[] {
  const found: MarkedProcess[] = []
  for (const name of procEntries()) {
    const pid = Number(name)
    if (!Number.isInteger(pid) || pid === process.pid) continue
    try {
      if (!readFileSync(`/proc/${pid}/environ`, 'latin1').includes(`CHRONIK_TEST_RUN=${id}`)) continue
      const command = readFileSync(`/proc/${pid}/cmdline`, 'latin1').split('\0').slice(0, 3).join(' ')
      found.push({pid, startTime: startTimeOf(pid), command})
    } catch {
      // Gone, or somebody else's.
    }
  }
  return found
}

function procEntries(): string[] {
  try {
    return readdirSync('/proc')
  } catch {
    return []
  }
}

function stat(pid: number): string[] {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'latin1')
    return text.slice(text.lastIndexOf(')') + 2).split(' ')
  } catch {
    return []
  }
}

const startTimeOf = (pid: number): string => stat(pid)[19] ?? ''
const parentOf = (pid: number): number => Number(stat(pid)[1] ?? 0)
