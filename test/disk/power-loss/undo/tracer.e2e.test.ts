// A traced program behaves like any other child process.
import {once} from 'node:events'
import {statSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {beforeEach, expect, it} from 'vitest'
import {kernelText} from '../../../../src/base/io/node/kernel-text.ts'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {signalTree} from '../../../../src/base/io/node/signal-tree.ts'
import {isStopped, startTimeOf} from '../../../../src/cluster/supervisor/processes/process-id.ts'
import {readHeader} from '../../../../src/disk/power-loss/undo/journal.ts'
import {TraceControl} from '../../../../src/disk/tracer/control.ts'
import {tracerPath} from '../../../../src/disk/tracer/tracer.ts'
import {Machine, UNAVAILABLE} from './machine.ts'

const SOON = {timeout: 30_000, interval: 5}

beforeEach(({skip}) => skip(UNAVAILABLE.ptrace !== undefined, UNAVAILABLE.ptrace))

it('keeps its pid, signal handlers and exit status', async () => {
  const script = 'trap "echo $$; exit 7" TERM; kill -TERM 0; exit 1'
  const child = execa(tracerPath(), ['sh', '-c', script], {reject: false, detached: true})
  expect(await child).toMatchObject({exitCode: 7, stdout: String(child.pid)})
})

it('says why it cannot run or trace a program', async () => {
  expect(await execa(tracerPath(), ['/no/program'], {reject: false})).toMatchObject({
    exitCode: 127,
    stderr: expect.stringMatching(/\/no\/program.*No such file or directory/),
  })
  // A process can have only one tracer.
  expect(await execa(tracerPath(), [tracerPath(), 'echo', 'ran'], {reject: false})).toMatchObject({
    exitCode: 125,
    stdout: '',
    stderr: expect.stringMatching(/ptrace.*Operation not permitted/),
  })
})

it('can be paused, resumed and killed while paused, and the tracer ends with it', async () => {
  const m = new Machine('ptrace', {f: ''})
  const size = (): number => statSync(join(m.root, 'f')).size
  const writers = `
import threading
def work():
  fd = rw('f', os.O_APPEND)
  while True: os.write(fd, b'x')
for _ in range(3): threading.Thread(target=work).start()`
  const growthDuringCheck = () => {
    const before = size()
    m.refusal()
    return size() - before
  }
  await m.run(writers, {
    async alive(pid) {
      const tracer = readHeader(m.side).pid
      expect(kernelText(`/proc/${tracer}/cmdline`)).not.toContain('threading')
      // Threads also look stopped while their tracer waits for a CPU. It has delivered the signal once it sleeps.
      const isAtRest = (): boolean => {
        const status = () => kernelText(`/proc/${tracer}/status`).match(/^(State|voluntary_ctxt_switches):.*/gm)
        const before = String(status())
        return /^State:\sS/.test(before) && isStopped({pid}) && String(status()) === before
      }
      for (let round = 0; round < 3; round++) {
        const before = size()
        await signalTree(pid, 'SIGCONT')
        await expect.poll(size, SOON).toBeGreaterThan(before + 100)
        await signalTree(pid, 'SIGSTOP')
        await expect.poll(isAtRest, SOON).toBe(true)
        await expect.poll(growthDuringCheck, SOON).toBe(0)
        const paused = size()
        // This takes long enough for hundreds of writes. Each thread may still finish one.
        expect(m.refusal()).toBeUndefined()
        expect(size()).toBeLessThanOrEqual(paused + 3)
      }
    },
  })
  await expect.poll(() => startTimeOf(readHeader(m.side).pid), SOON).toBeUndefined()
  m.cut()
  expect(m.tree).toEqual({
    f: '',
  })
})

it('does not outlive its tracer', async () => {
  const m = new Machine('ptrace')
  const child = await m.start(['sh', '-c', 'echo started; exec sleep 600'])
  await once(child.stdout!, 'data')
  const {pid} = readHeader(m.side)
  expect(pid).toBeGreaterThan(0)
  process.kill(pid, 'SIGKILL')
  expect(await once(child, 'exit')).toEqual([null, 'SIGKILL'])
})

it('a Node.js program is not refused for the io_uring with which libuv batches epoll_ctl', async () => {
  const m = new Machine(undefined, {f: 'old'})
  const script = `fs.appendFile('f', 'new', () => console.log('done')); setInterval(() => {}, 1000)`
  const child = await m.start([process.execPath, '-e', script])
  await once(child.stdout!, 'data')
  expect(m.refusal()).toBeUndefined()
  await m.kill(child)
  m.cut()
  expect(m.tree).toEqual({f: 'old'})
})

it.for([
  {name: 'node', symbol: 'other', entries: 256, isRefused: true},
  {name: 'server', symbol: 'node_module_register', entries: 256, isRefused: false},
  {name: 'node', symbol: 'node_module_register', entries: 8, isRefused: true},
])('io_uring with $entries entries in $name, which exports $symbol', async ({name, symbol, entries, isRefused}, {
  skip,
}) => {
  skip(!onPath('cc'), 'needs cc')
  const m = new Machine('ptrace')
  const program = join(m.root, '..', name)
  const input = `long syscall(long, ...); char ${symbol}[120]; int main() { return syscall(425, ${entries}, ${symbol}) < 0; }`
  await execa('cc', ['-rdynamic', '-o', program, '-xc', '-'], {input})
  await once(await m.start([program]), 'close')
  expect(new TraceControl(m.side).hasRefusedIoUring).toBe(isRefused)
})
