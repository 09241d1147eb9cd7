import {spawn} from 'node:child_process'
import {afterEach, describe, expect, it, vi} from 'vitest'
import {nodeClock} from '../../../../src/base/io/node/clock.ts'
import {type CpuTime, cpuTimeOf} from '../../../../src/base/io/node/cpu-time.ts'
import {TimeoutClock} from '../../../../src/base/io/node/timeout-clock.ts'

const clocks: TimeoutClock[] = []
afterEach(() => {
  for (const clock of clocks.splice(0)) clock.stop()
})

function scripted(times: Map<number, CpuTime>, pids: readonly number[] = [7]) {
  const at = {wallMs: 1_000}
  const clock = new TimeoutClock({
    wallMs: () => at.wallMs,
    cpuTime: pid => (pid === process.pid ? {...cpu(0, 0), children: pids} : times.get(pid)),
  })
  clocks.push(clock)
  clock.watch()
  const passes = (ms: number): void => {
    for (let left = ms; left > 0; left -= 100) {
      at.wallMs += Math.min(100, left)
      clock.sample()
    }
  }
  return {at, clock, passes}
}

const cpu = (ranMs: number, waitedMs: number): CpuTime => ({ranMs, waitedMs, children: []})

describe('the timeout clock', () => {
  it('goes as the clock on the wall while nobody waits for a CPU', () => {
    const {clock, passes} = scripted(new Map([[7, cpu(50, 500)]]))
    passes(5_000)
    expect(clock.countedSince(1_000)).toBeCloseTo(5_000)
    expect(clock.withheldMs).toBe(0)
  })

  it('leaves out the time in which a watched process waited', () => {
    const times = new Map([[7, cpu(50, 500)]])
    const {at, clock} = scripted(times)
    at.wallMs += 100
    times.set(7, cpu(60, 575))
    clock.sample()
    expect(clock.countedSince(1_000)).toBeCloseTo(25)
    expect(clock.withheldMs).toBeCloseTo(75)
  })

  it('goes at the speed of the processes when there is always one that waits', () => {
    const times = new Map([
      [7, cpu(0, 0)],
      [8, cpu(0, 0)],
    ])
    const {at, clock} = scripted(times, [7, 8])
    at.wallMs += 100
    times.set(7, cpu(10, 90)).set(8, cpu(10, 90))
    clock.sample()
    expect(clock.countedSince(1_000)).toBeCloseTo(10)
  })

  it('a process that begins or ends in between changes nothing', () => {
    const times = new Map([[7, cpu(1, 90_000)]])
    const pids = [7]
    const {clock, passes} = scripted(times, pids)
    passes(100)
    pids.push(8)
    times.set(8, cpu(1, 40_000))
    passes(100)
    times.delete(7)
    passes(100)
    expect(clock.countedSince(1_000)).toBeCloseTo(300)
  })

  it('takes a timer that comes late for time that was not given, also where the system tells nothing', () => {
    const {at, clock} = scripted(new Map())
    at.wallMs += 1_100
    clock.sample()
    expect(clock.countedSince(1_000)).toBeCloseTo(100)
  })

  it('extends a limit by the waits since its start, and lists the waits up to now', () => {
    const times = new Map([[7, cpu(0, 0)]])
    const {at, clock, passes} = scripted(times)
    times.set(7, cpu(0, 100))
    passes(100)
    const timeout = clock.start(100)
    times.set(7, cpu(0, 150))
    passes(100)
    expect([timeout.leftMs, timeout.isOver]).toEqual([50, false])
    at.wallMs += 50
    expect(clock.cpuWaits()).toEqual([
      [1_000, 0],
      [1_100, 100],
      [1_200, 150],
      [1_250, 150],
    ])
    expect(timeout.isOver).toBe(true)
  })

  it('watches nobody when nobody waits, and goes as the clock on the wall', () => {
    const times = new Map([[7, cpu(0, 0)]])
    const {at, clock} = scripted(times)
    clock.stop()
    at.wallMs += 1_000
    times.set(7, cpu(0, 900))
    clock.watch()
    expect(clock.countedSince(1_000)).toBeCloseTo(1_000)
    expect(clock.withheldMs).toBe(0)
  })

  it('a wait that runs out while the machine gave no time goes on, and says so with figures', async () => {
    const times = new Map([[7, cpu(0, 0)]])
    const {at, clock} = scripted(times)
    const account = clock.account()
    let isLate = false
    const late = new Promise<void>(resolve => {
      clock.after(50, () => {
        isLate = true
        resolve()
      })
    })
    // 400 ms on the wall, of which 16 were given.
    for (let n = 1; n <= 4; n++) {
      at.wallMs += 100
      times.set(7, cpu(n, n * 96))
      clock.sample()
    }
    await new Promise(resolve => setTimeout(resolve, 60))
    expect(isLate).toBe(false)
    at.wallMs += 100
    await late
    expect(account()).toMatch(/\d+ %.* 500 ms/)
  })

  it('a wait that runs out on a machine that gave all its time has nothing to say of it', async () => {
    const {at, clock} = scripted(new Map([[7, cpu(0, 0)]]))
    const account = clock.account()
    await new Promise<void>(resolve => {
      clock.after(50, resolve)
      at.wallMs += 60
    })
    expect(account()).toBeUndefined()
  })

  it('a machine that gives nothing does not keep a wait for ever', async () => {
    const times = new Map([[7, cpu(0, 0)]])
    const {at, clock} = scripted(times)
    const late = new Promise<void>(resolve => clock.after(20, resolve))
    for (let n = 1; n <= 3; n++) {
      at.wallMs += 100
      times.set(7, cpu(0, n * 100))
      clock.sample()
    }
    await late
    expect(clock.countedSince(1_000)).toBeLessThan(20)
  })

  it('a wait of months is one timer, not one each millisecond', () => {
    const timers = vi.spyOn(globalThis, 'setTimeout')
    const forget = new TimeoutClock().after(Number.POSITIVE_INFINITY, () => undefined)
    // Nothing is awaited, because other files of this worker may still set timers.
    expect(timers.mock.calls.map(([, ms]) => ms)).toEqual([2 ** 31 - 1])
    forget()
    timers.mockRestore()
  })

  it('a timer of months does not fire at once', async () => {
    const fired: string[] = []
    const months = nodeClock.after(2 ** 31, () => fired.push('months'))
    await new Promise<void>(resolve => nodeClock.after(20, resolve))
    months.cancel()
    expect(fired).toEqual([])
  })

  it('looks for a fact until it is there, and once more when the time is over', async () => {
    const {clock} = scripted(new Map())
    let looks = 0
    expect(await clock.until(() => (++looks === 3 ? 'found' : undefined), {withinMs: 5_000, everyMs: 1})).toBe('found')
    const slow = (): Promise<string | undefined> =>
      new Promise(resolve => setTimeout(() => resolve(++looks === 5 ? 'late' : undefined), 30))
    expect(await new TimeoutClock().until(slow, {withinMs: 10, everyMs: 1})).toBe('late')
  })

  it('Linux tells how long a process waited for a CPU', async ({skip}) => {
    skip(process.platform !== 'linux', 'needs Linux')
    const child = spawn(process.execPath, ['-e', 'process.stdin.resume()'], {stdio: ['pipe', 'ignore', 'ignore']})
    try {
      expect(cpuTimeOf(child.pid ?? 0)).toEqual({
        ranMs: expect.any(Number),
        waitedMs: expect.any(Number),
        children: [],
      })
      expect(cpuTimeOf(process.pid)?.children).toContain(child.pid)
      expect(cpuTimeOf(0x7fffffff)).toBeUndefined()
    } finally {
      child.stdin.end()
    }
  })
})
