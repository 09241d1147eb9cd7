import {afterEach, beforeEach, describe, expect, it, vi} from 'vitest'
import {clearLine, showRunEvent, whileWaiting} from '../../src/cli/progress.ts'
import {StartProgress} from '../../src/cli/start-progress.ts'
import {StepPosition} from '../../src/cli/step-position.ts'
import type {NumberedVerdict, StepReport} from '../../src/lab/results.ts'

const OUTPUT = {asJson: false, quiet: false}
const STEP = {say: 'step', number: 2, title: 'leader killed'} as const
let printed: string[]

beforeEach(() => {
  printed = []
  vi.useFakeTimers()
  vi.stubEnv('TERM', 'dumb')
  vi.spyOn(process.stderr, 'write').mockImplementation(text => printed.push(String(text)) > 0)
})
afterEach(() => {
  clearLine(OUTPUT)
})

describe('progress in a pipe', () => {
  it('is printed after ten seconds of silence, and not for a short step', () => {
    showRunEvent(OUTPUT, {...STEP, number: 1})
    vi.advanceTimersByTime(9_000)
    clearLine(OUTPUT)
    showRunEvent(OUTPUT, STEP)
    vi.advanceTimersByTime(9_000)
    expect(printed).toEqual([])
    vi.advanceTimersByTime(1_000)
    expect(printed).toHaveLength(1)
    expect(printed[0]).toMatchInlineSnapshot(`
      "..    step 2: leader killed
      "
    `)
  })

  it('shows the number of steps, the time left and the failures', () => {
    const position = new StepPosition()
    position.take({say: 'lab', name: 'raft', proves: '', steps: 9})
    position.take({say: 'verdict', step: 1, verdict: {result: 'fail'} as NumberedVerdict})
    position.take({say: 'stepDone', step: {tookMs: 3_000} as StepReport})
    showRunEvent(OUTPUT, STEP, '', position)
    vi.advanceTimersByTime(10_000)
    expect(printed).toHaveLength(1)
    expect(printed[0]).toMatchInlineSnapshot(`
      "..    step 2 of 9, 24 s left, 1 failure: leader killed
      "
    `)
  })

  it('names a long wait at once, with its run', () => {
    showRunEvent(OUTPUT, {say: 'waiting', text: 'a leader'}, 'raft  ')
    expect(printed).toHaveLength(1)
    expect(printed[0]).toMatchInlineSnapshot(`
      "..    raft  waiting for a leader
      "
    `)
  })

  it('names what a command waits for, only while it does', async () => {
    const takes = (ms: number): Promise<void> => new Promise(resolve => setTimeout(resolve, ms))
    const waits = [whileWaiting(OUTPUT, 'a short call', takes(9_000)), whileWaiting(OUTPUT, 'a leader', takes(25_000))]
    await vi.advanceTimersByTimeAsync(200_000)
    await Promise.all(waits)
    expect(printed).toHaveLength(1)
    expect(printed[0]).toMatchInlineSnapshot(`
      "..    waiting for a leader
      "
    `)
  })

  it('says how far a slow start has got', async () => {
    const progress = new StartProgress(OUTPUT, () => undefined)
    const start = progress.during(new Promise(resolve => setTimeout(resolve, 25_000)))
    await vi.advanceTimersByTimeAsync(15_000)
    progress.add('n1 started')
    await vi.advanceTimersByTimeAsync(15_000)
    await start
    expect(printed).toEqual([expect.not.stringContaining('n1 started'), expect.stringContaining('n1 started')])
  })

  it.each([{quiet: true}, {asJson: true}])('is left out with %j', flags => {
    showRunEvent({...OUTPUT, ...flags}, {say: 'waiting', text: 'a leader'})
    vi.advanceTimersByTime(30_000)
    expect(printed).toEqual([])
  })
})
