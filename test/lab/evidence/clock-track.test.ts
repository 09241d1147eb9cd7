import {describe, expect, it} from 'vitest'
import {type ClockPoint, ClockTrack, wallAt} from '../../../src/lab/evidence/clock-track.ts'

/** Both clocks every 100 ms on the wall; `given` says how much of those the run's clock went. */
function track(given: readonly number[]): ClockTrack {
  const clocks = new ClockTrack()
  let ms = 0
  clocks.at([0, 5_000])
  for (const [n, part] of given.entries()) {
    ms += part
    clocks.at([ms, 5_000 + (n + 1) * 100])
  }
  clocks.mark()
  return clocks
}

describe("a run's clock beside the one on the wall", () => {
  it('is two points on a quiet machine', () => {
    const {points} = track(Array.from({length: 600}, () => 100))
    expect(points).toHaveLength(2)
    expect(wallAt(points, 12_345)).toBe(17_345)
  })

  it('is right to 20 ms at every moment, however the machine gave and withheld', () => {
    const given = Array.from({length: 600}, (_, n) => [100, 100, 100, 25, 25, 3, 100, 80][n % 8] + (n % 5) / 10)
    const {points} = track(given)
    let ms = 0
    for (const [n, part] of given.entries()) {
      ms += part
      expect(Math.abs(wallAt(points, ms) - (5_000 + (n + 1) * 100))).toBeLessThanOrEqual(20)
    }
  })

  it('what comes before the first point and behind the last is as far away on the wall', () => {
    const points: ClockPoint[] = [
      [100, 1_000],
      [200, 3_000],
    ]
    expect([50, 150, 300].map(ms => wallAt(points, ms))).toEqual([950, 2_000, 3_100])
  })
})
