import {execFileSync} from 'node:child_process'
import {existsSync, readFileSync} from 'node:fs'
import {basename, join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import type {NodeHandle} from '../../../../src/cluster/supervisor/processes/node-handle.ts'
import {
  isAlive,
  isStopped,
  type ProcessId,
  signalProcess,
  startTimeOf,
} from '../../../../src/cluster/supervisor/processes/process-id.ts'
import {processTable} from '../../../../src/cluster/supervisor/processes/process-table.ts'
import {scripted} from '../../../helpers/scripted-node.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const SOON = {timeout: 20_000}
/** In its own session, without a parent and without an environment. */
const DAEMON = `(setsid env -i sh -c 'echo $$ > pid; exec sleep 600' &); exec sleep 600`

let dir: string
let node: NodeHandle
let worker: ProcessId

beforeEach(({skip}) => {
  skip(process.platform !== 'linux', 'needs /proc')
  dir = tempDir()
})
afterEach(async () => {
  await node?.end('kill', 'the test')
  if (worker) signalProcess(worker, 'SIGKILL')
})

/** The script's worker writes the file `pid`. */
async function start(script: string, launcher = true): Promise<void> {
  node = scripted(dir, '', {launch: async () => ({command: '/bin/sh', args: ['-c', script], guarded: true, launcher})})
  void node.start()
  const pid = (): number => Number(readFileSync(join(dir, 'pid'), 'utf8'))
  await expect.poll(pid, SOON).toBeGreaterThan(0)
  worker = {pid: pid(), startTime: startTimeOf(pid()) as string}
}

it.each([true, false])('a kill is done when a daemon of the node has exited (launcher: %s)', async launcher => {
  await start(DAEMON, launcher)
  node.signal('SIGKILL', 'killed', 'the test')
  await node.exited
  expect([node.state, isAlive(worker)]).toEqual(['killed', false])
})

it('a daemon ends when the main process dies by itself', async () => {
  await start(DAEMON)
  signalProcess(node.id as ProcessId, 'SIGKILL')
  await node.exited
  expect([node.state, isAlive(worker)]).toEqual(['CRASHED', false])
})

it('a daemon is paused and resumed with its node', async () => {
  await start(DAEMON)
  await node.pause()
  expect(await node.confirmPaused()).toBeDefined()
  expect(isStopped(worker)).toBe(true)
  await node.resume()
  expect(isStopped(worker)).toBe(false)
})

it('a program may finish its shutdown after SIGTERM has ended its launcher', async () => {
  await start(`sh -c 'trap "sleep 0.2; touch flushed; exit" TERM; echo $$ > pid; while :; do sleep 0.1; done'; true`)
  expect(await node.stop('the test')).toEqual({forced: false})
  expect(existsSync(join(dir, 'flushed'))).toBe(true)
})

it('shared memory outlasts a kill, but not the cluster', async ({skip}) => {
  skip(!onPath('python3') || !onPath('ipcs'), 'needs python3 and ipcs')
  const object = `/dev/shm/${basename(dir)}`
  await start(`exec python3 -c 'import ctypes, mmap, os, time
ctypes.CDLL(None).shmget(0, 64, 0o600)
file = open("${object}", "w+b"); file.truncate(64); mapped = mmap.mmap(file.fileno(), 64)
open("pid", "w").write(str(os.getpid())); time.sleep(600)'`)
  const creators = (): string[] =>
    String(execFileSync('ipcs', ['-mp']))
      .split('\n')
      .map(row => row.split(/\s+/)[2])
  const left = (): boolean[] => [existsSync(object), creators().includes(String(worker.pid))]
  node.signal('SIGKILL', 'killed', 'the test')
  await node.exited
  expect(left()).toEqual([true, true])
  await node.end('kill', 'the test')
  expect(left()).toEqual([false, false])
})

it('lower pids are searched too if pids may have wrapped around', () => {
  const table = processTable({pid: process.pid + 1, forks: -(2 ** 22)})
  expect(table.map(({pid}) => pid)).toContain(process.pid)
})
