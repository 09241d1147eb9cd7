import {describe, expect, it, vi} from 'vitest'
import {timeoutClock} from '../../src/base/io/node/timeout-clock.ts'
import {awaitedBy, SlowCalls} from '../../src/lab/slow-calls.ts'
import {WaitLimits} from '../../src/lab/wait-limits.ts'
import {fakeTime} from '../helpers/fake-time.ts'

describe('a wait', () => {
  /** The second at which a wait of a minute ends, if it polls once a second. */
  async function endOf(limits: WaitLimits, whyImpossible: (second: number) => string | undefined) {
    let second = 0
    fakeTime(() => 1_000 * second)
    await limits.wait(
      60_000,
      async limit => {
        while (1_000 * second < limit.ms && !limit.whyImpossible()) second++
      },
      () => false,
      () => whyImpossible(second),
    )
    return second
  }

  it('ends soon after its condition has become impossible', async () => {
    expect(await endOf(new WaitLimits(5_000), second => (second >= 5 ? 'exited' : undefined))).toBe(7)
    expect(await endOf(new WaitLimits(5_000, () => 'no majority'), () => undefined)).toBe(2)
  })

  it('goes on if the node is started again at once', async () => {
    expect(await endOf(new WaitLimits(5_000), second => (second % 2 ? 'exited' : undefined))).toBe(60)
  })

  it.each([
    [3_000, false, true],
    [1_500, false, false],
    [3_000, true, false],
  ])('of 1 s that took %d ms (met: %s) blames the machine: %s', async (wallMs, isMet, isBusy) => {
    vi.spyOn(timeoutClock, 'countedSince').mockReturnValue(1_000)
    vi.spyOn(performance, 'now').mockReturnValueOnce(0).mockReturnValue(wallMs)
    const limits = new WaitLimits(5_000)
    await limits.wait(1_000, async () => isMet, Boolean)
    expect(limits.busy !== undefined).toBe(isBusy)
    limits.stepBegins()
    expect(limits.busy).toBeUndefined()
  })

  it('is announced after ten seconds, unless it has ended', async () => {
    vi.useFakeTimers()
    const announced: string[] = []
    const calls = new SlowCalls(text => announced.push(text))
    await calls.watch('quick', Promise.resolve())
    void calls.watch(awaitedBy('step', []), new Promise(() => {}))
    void calls.watch(awaitedBy('cluster.until', [{awaited: 'slow'}]), new Promise(() => {}))
    vi.advanceTimersByTime(10_000)
    expect(announced).toEqual(['slow'])
  })
})
