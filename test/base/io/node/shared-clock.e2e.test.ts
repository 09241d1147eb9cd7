// Real processes on the clock of native/clock.h.
import {chmodSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {execa} from 'execa'
import {describe, expect, it, vi} from 'vitest'
import {onPath} from '../../../../src/base/io/node/on-path.ts'
import {tracerPath} from '../../../../src/disk/tracer/tracer-path.ts'
import {projectRoot} from '../../../helpers/chronik.ts'
import {hasClock} from '../../../helpers/clock.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {fixture, onClock} from './shared-clock.setup.ts'

// Each test has a clock of its own, and much of its time is a real wait.
vi.setConfig({maxConcurrency: 3})

const WAYS = ['sleep', 'sleep-until', 'poll', 'ppoll', 'select', 'epoll', 'condition', 'wall-condition', 'semaphore']
WAYS.push('signal', 'socket', 'system-call')

async function compiled(...flags: string[]) {
  const program = join(tempDir(), 'waits')
  await execa('cc', [...flags, '-pthread', fixture('waits.c'), '-o', program])
  return program
}

const MODULES = {
  'base/io/node/real-time.ts': ['afterRealMs', 'realMs'],
  'base/io/node/shared-clock.ts': ['addClusterClock', 'beginSkipping', 'inRealTime', 'skippedMs', 'whyRealTime'],
  'base/io/node/timeout-clock.ts': ['timeoutClock'],
  'cluster/supervisor/processes/node-clock.ts': ['NODE_CLOCK', 'NodeClock'],
  'lab/wait-limits.ts': ['WaitLimits'],
  'disk/power-loss/undo/mechanism.ts': ['WRITE_TRACKING'],
  'disk/tracer/control.ts': ['TraceControl'],
  'disk/tracer/records.ts': ['monotonicMs'],
  'engines/write-tracking.ts': ['trackingPrefix'],
}

/** Runs the body of an async function with those of chronik's modules that it uses, and returns its result. */
async function inHost(body: string, clock?: 'real time') {
  const file = join(tempDir(), 'host.mts')
  const imports = Object.entries(MODULES)
    .filter(([, names]) => names.some(name => name === 'beginSkipping' || body.includes(name)))
    .map(([path, names]) => `import {${names}} from ${JSON.stringify(join(projectRoot, 'src', path))}`)
  writeFileSync(
    file,
    `import {execFileSync, spawn} from 'node:child_process'
    import {once} from 'node:events'
    import {setTimeout as sleep} from 'node:timers/promises'
    ${imports.join('\n')}
    if (${clock !== 'real time'}) beginSkipping()
    const skippedIn = async work => {
      const before = skippedMs()
      await work()
      return skippedMs() - before
    }
    const skip = async ms => {
      for (const before = skippedMs(); skippedMs() - before < ms; ) await sleep(100)
      return true
    }
    console.log(JSON.stringify(await (async () => {${body}})()))
    process.exit()`,
  )
  const lines = await onClock([process.execPath, '--import=tsx', file], 'real time')
  return JSON.parse(lines.at(-1) ?? '')
}

describe.runIf(hasClock && onPath('cc')).concurrent('a C program', () => {
  it.for<[string, string[], string[]]>([
    ['that is linked dynamically', [], []],
    ['that is static', ['-static'], []],
    ['below a shell and the tracer of its files', [], [tracerPath(), 'sh', '-c', '"$0" "$@"; :']],
  ])('%s times out in every kind of wait, and never early', async ([, flags, prefix]) => {
    const lines = await onClock([...prefix, await compiled(...flags), '2', ...WAYS])
    const waits = lines.map(line => line.split(' ')).map(([way, result, ms]) => [way, result, Number(ms) >= 2_000])
    expect(waits).toEqual(WAYS.map(way => [way, 'right', true]))
  })

  it.for(['timerfd', 'alarm'])("keeps real time while it has the kernel's %s, and says so", async way => {
    const result = await inHost(`
      await skip(2_000)
      const line = execFileSync(${JSON.stringify(await compiled())}, ['1', '${way}'], {encoding: 'utf8'})
      return {line, why: whyRealTime(), skipsAgain: await skip(100)}`)
    expect(result).toEqual({
      line: expect.stringMatching(`^${way} right \\d{3,4}\n`),
      why: expect.stringContaining(way),
      skipsAgain: true,
    })
  })

  it('has no early timeout as another user, who cannot read the clock', async ({skip}) => {
    skip(process.getuid?.() !== 0, 'only root can start a program as another user')
    const cwd = dirname(await compiled())
    chmodSync(cwd, 0o755)
    const ways = ['sleep', 'sleep-until', 'condition', 'wall-condition']
    const {lines, why, skippedAfter, clockFault} = await inHost(`
      await skip(2_000)
      const options = {cwd: ${JSON.stringify(cwd)}, uid: 65534, env: NODE_CLOCK}
      const child = spawn('./waits', ['1', ...${JSON.stringify(ways)}], options)
      const output = child.stdout.toArray()
      await timeoutClock.until(whyRealTime, {withinMs: 5_000, everyMs: 5})
      const clockFault = await new NodeClock().set(child.pid, {byMs: 0, rate: 2}).catch(error => error.code)
      const lines = (await output).join('').trim().split('\\n').map(line => line.split(' '))
      return {lines, clockFault, why: whyRealTime(), skippedAfter: await skippedIn(() => sleep(300))}`)
    expect(lines.map(([way, result, ms]: string[]) => [way, result, Number(ms) >= 1_000])).toEqual(
      ways.map(way => [way, 'right', true]),
    )
    expect({why, skippedAfter, clockFault}).toEqual({
      why: expect.stringContaining('waits'),
      skippedAfter: 0,
      clockFault: 'CHRONIK_NOT_APPLICABLE',
    })
  })

  it('goes on waiting after a pause', async () => {
    const lines = await inHost(`
      const child = spawn(${JSON.stringify(await compiled())}, ['6', 'poll', 'condition'])
      const output = child.stdout.toArray()
      for (const signal of ['SIGSTOP', 'SIGCONT', 'SIGSTOP', 'SIGCONT']) {
        await sleep(2_500)
        child.kill(signal)
      }
      return (await output).join('').trim().split('\\n').map(line => line.split(' '))`)
    expect(lines.map(([, result, ms]: string[]) => [result, Number(ms) >= 6_000])).toEqual([
      ['right', true],
      ['right', true],
    ])
  })
})

describe.runIf(hasClock).concurrent('the clock', () => {
  it('moves timers and both clocks of Node.js together', async () => {
    const {passedMs, wallMs, realMs} = await inHost(`
      const [fromMs, fromWallMs, fromRealMs] = [performance.now(), Date.now(), realMs()]
      await Promise.all([sleep(5_000), skip(3_000)])
      return {passedMs: performance.now() - fromMs, wallMs: Date.now() - fromWallMs, realMs: realMs() - fromRealMs}`)
    expect(passedMs).toBeGreaterThan(4_990)
    expect(Math.abs(wallMs - passedMs)).toBeLessThan(1_000)
    expect(passedMs - realMs).toBeGreaterThan(2_000)
  })

  it('skips nothing while another process works', async () => {
    const skipped = await inHost(`
      const worker = spawn('sh', ['-c', 'echo; while :; do :; done'])
      await once(worker.stdout, 'data')
      return skippedIn(() => sleep(500)).finally(() => worker.kill())`)
    expect(skipped).toBe(0)
  })

  const CONNECTION = `
    const {connect, createServer} = await import('node:net')
    const server = createServer().listen(0, '127.0.0.1')
    await once(server, 'listening')
    const client = connect(server.address().port, '127.0.0.1')
    const [[accepted]] = await Promise.all([once(server, 'connection'), once(client, 'connect')])`

  it('skips at most two steps while a write waits for a delayed ACK', async () => {
    const skips = await inHost(`${CONNECTION}
      accepted.on('data', data => data.includes('!') && accepted.write('ok'))
      await sleep(5_000)
      const skips = []
      while (skips.length < 10) {
        client.write('header')
        client.write('body!')
        skips.push(await skippedIn(() => once(client, 'data')))
      }
      return skips`)
    // One step may have been decided before the write.
    expect(Math.max(...skips)).toBeLessThanOrEqual(52)
  })

  it('skips while data waits for a receiver that does not read', async () => {
    const hasSkipped = await inHost(`${CONNECTION}
      client.write(Buffer.alloc(32 << 20))
      return skip(10_000)`)
    expect(hasSkipped).toBe(true)
  })

  it('skips nothing while it is held, or until skipping has begun', async () => {
    expect(await inHost('return inRealTime(() => skippedIn(() => sleep(300)))')).toBe(0)
    expect(await inHost('return skippedIn(() => sleep(300))', 'real time')).toBe(0)
  })

  it("leaves the user's budgets in real time", async () => {
    const {real, skipped} = await inHost(`
      const fromMs = realMs()
      const skipped = await skippedIn(() => new Promise(resolve => afterRealMs(3_000, resolve)))
      return {real: realMs() - fromMs, skipped}`)
    expect(real).toBeGreaterThan(2_998)
    expect(skipped).toBeGreaterThan(0)
  })

  it.for([
    ['with a timer', 'await new Promise(resolve => timeoutClock.after(10_000, resolve))'],
    ['by polls', 'for (const timeout = timeoutClock.start(10_000); !timeout.isOver; ) await sleep(100)'],
  ])('lets the second half of a long limit pass in real time, %s', async ([, wait]) => {
    const realMs = await inHost(`
      await sleep(1_000)
      const fromMs = realMs()
      ${wait}
      return realMs() - fromMs`)
    expect(realMs).toBeGreaterThan(4_800)
  })

  it("lets the second half of a lab's short wait pass in real time, and skips again after it", async () => {
    const {waitedMs, skippedAfterMs} = await inHost(`
      const fromMs = realMs()
      await new WaitLimits(5_000).wait(2_000, ({ms}) => sleep(ms), () => false)
      const [waitedMs, skippedBeforeMs] = [realMs() - fromMs, skippedMs()]
      await sleep(2_000)
      return {waitedMs, skippedAfterMs: skippedMs() - skippedBeforeMs}`)
    expect(waitedMs).toBeGreaterThan(900)
    expect(skippedAfterMs).toBeGreaterThan(0)
  })

  const NODE = `
    const script = 'process.stdin.on("data", () => setTimeout(() => console.log(Date.now(), performance.now()), 20_000))'
    const node = spawn(process.execPath, ['-e', script + ';console.log()'], {env: NODE_CLOCK})
    await once(node.stdout, 'data')
    const read = async () => {
      const fromMs = performance.now()
      node.stdin.write('\\n')
      const [wallMs, ms] = String(await once(node.stdout, 'data')).split(' ').map(Number)
      return {aheadMs: wallMs - Date.now(), ms, tookMs: performance.now() - fromMs}
    }
    const clock = new NodeClock()`
  const inTens = (ms: number) => Math.round(ms / 10_000) * 10 + 0

  it("shifts one node's wall clock, and not its monotonic clock", async () => {
    const [plain, back, healed] = await inHost(`${NODE}
      const plain = await read()
      await clock.set(node.pid, {byMs: -3_600_000, rate: 1})
      const back = await read()
      await clock.set(node.pid, {byMs: 0, rate: 1})
      return [plain, back, await read()]`)
    expect([plain, back, healed].map(({aheadMs}) => inTens(aheadMs))).toEqual([0, -3_600, 0])
    expect(inTens(back.ms - plain.ms)).toBe(20)
  })

  it.for([
    [2, 10],
    [0.5, 40],
  ])('at the rate %d, lets a timer of 20 s take %d s', async ([rate, seconds]) => {
    const [changed, healed] = await inHost(`${NODE}
      await clock.set(node.pid, {byMs: 0, rate: ${rate}})
      const changed = await read()
      await clock.set(node.pid, {byMs: 0, rate: 1})
      return [changed, await read()]`)
    expect([changed.tookMs, changed.aheadMs].map(inTens)).toEqual([seconds, 20 - seconds])
    expect([healed.tookMs, healed.aheadMs, healed.ms - changed.ms].map(inTens)).toEqual([20, 0, 20])
  })

  it("lets one cluster's timers skip what it is allowed, while another process works", async () => {
    const {readings, skippedAfter} = await inHost(`
      const cluster = addClusterClock(process.pid)
      ${NODE}
      const worker = spawn('sh', ['-c', 'echo; while :; do :; done'])
      await once(worker.stdout, 'data')
      const timer = setInterval(() => cluster.allow(1_000), 20)
      const readings = [await read(), await read()]
      clearInterval(timer)
      cluster.allow(0)
      await sleep(100)
      const before = cluster.skippedMs()
      await sleep(300)
      worker.kill()
      return {readings, skippedAfter: cluster.skippedMs() - before}`)
    const [first, second] = readings
    expect(second.ms - first.ms).toBeGreaterThan(19_990)
    expect(second.tookMs).toBeLessThan(19_000)
    expect([inTens(second.aheadMs), skippedAfter]).toEqual([0, 0])
  })

  it.for(['preload', 'ptrace'])("traces a node by %s in the run's time, however far ahead it is", async mechanism => {
    const [dataDir, unsyncedDir] = [tempDir(), join(tempDir(), 'journal')]
    const {aheadMs, times} = await inHost(`
      process.env[WRITE_TRACKING] = '${mechanism}'
      const dirs = ${JSON.stringify({dataDir, unsyncedDir})}
      const control = new TraceControl(dirs.unsyncedDir)
      control.reset({recordsData: true})
      const script = 'process.stdin.on("data", () => console.log(fs.mkdirSync("made"))); console.log()'
      const [command, ...args] = [...(await trackingPrefix(dirs, process.execPath)), process.execPath, '-e', script]
      const cluster = addClusterClock(process.pid)
      const node = spawn(command, args, {cwd: dirs.dataDir, env: {...process.env, ...NODE_CLOCK}})
      await once(node.stdout, 'data')
      await sleep(5_000)
      const worker = spawn('sh', ['-c', 'echo; while :; do :; done'])
      await once(worker.stdout, 'data')
      cluster.allow(2_000)
      await timeoutClock.until(() => cluster.skippedMs() >= 1_900, {withinMs: 20_000, everyMs: 20})
      worker.kill()
      const fromMs = monotonicMs()
      node.stdin.write('\\n')
      await once(node.stdout, 'data')
      const toMs = monotonicMs()
      node.kill()
      const {beganMs, endedMs} = control.readAll().find(({kind}) => kind === 'mkdir')
      return {aheadMs: cluster.skippedMs(), times: [fromMs, beganMs, endedMs, toMs]}`)
    expect(aheadMs).toBeGreaterThanOrEqual(1_900)
    expect(times).toEqual(times.toSorted((a: number, b: number) => a - b))
  })

  it('skips nothing in a cluster while one of its nodes works', async () => {
    const skipped = await inHost(`
      const cluster = addClusterClock(process.pid)
      const node = spawn('sh', ['-c', 'echo; while :; do :; done'], {env: NODE_CLOCK})
      await once(node.stdout, 'data')
      cluster.allow(20_000)
      await sleep(500)
      const skippedMs = cluster.skippedMs()
      node.kill()
      return skippedMs`)
    expect(skipped).toBe(0)
  })

  it('keeps real time if a server runs in a process that is not on it', async ({onTestFinished}) => {
    const {createServer} = await import('node:net')
    const outside = createServer()
    await new Promise<void>(resolve => outside.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void outside.close())
    const {port} = outside.address() as {port: number}
    const result = await inHost(`
      const own = (await import('node:net')).createServer().listen(0, '127.0.0.1')
      await once(own, 'listening')
      const skipsAfter = async port => {
        await new NodeClock().awaitServer({node: 1, raft: {port: 0}, kafka: {port}}, Promise.resolve({ready: {}}))
        return port === ${port} ? (await skippedIn(() => sleep(300))) > 0 : skip(100)
      }
      return [await skipsAfter(own.address().port), await skipsAfter(${port}), whyRealTime() !== undefined]`)
    expect(result).toEqual([true, false, true])
  })
})
