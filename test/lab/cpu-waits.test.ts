// Waits for a CPU extend limits, and are never subtracted from a time.
import {beforeEach, describe, expect, it, vi} from 'vitest'
import {type CpuWaits, countedBetween, endOfLimit, startOfLimit} from '../../src/base/cpu-waits.ts'
import {timeoutClock} from '../../src/base/io/node/timeout-clock.ts'
import {runCheck} from '../../src/checks/check.ts'
import {leaderElected} from '../../src/checks/definitions/live.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {EvidenceRecorder} from '../../src/lab/evidence/evidence-recorder.ts'
import {asJudged, countsOfKinds, readEvidence, type StoredEvidence} from '../../src/lab/evidence/stored-evidence.ts'
import {storyOfRequests} from '../../src/lab/schedule/story/of-requests.ts'
import {timelineOf} from '../../src/report/html/timeline.ts'
import {sideBySide} from '../../src/report/side-by-side.ts'
import {now} from '../../src/run/hosting.ts'
import {about, change, fault} from '../checks/evidence.ts'
import {fakeTime} from '../helpers/fake-time.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {sample} from '../report/sample-report.ts'

/** From 1 s to 21 s, the run gets a quarter of the time. */
const BUSY: CpuWaits = [
  [1_000, 0],
  [21_000, 15_000],
]

it.each([
  ['before the waits', 0, 500, 500],
  ['that reaches into them', 500, 1_500, 5_000],
  ['within them', 5_000, 1_000, 9_000],
  ['across them', 0, 7_000, 22_000],
  ['after them', 30_000, 1_000, 31_000],
])('a limit %s', (_, fromMs, limitMs, toMs) => {
  expect(endOfLimit(BUSY, fromMs, limitMs)).toBe(toMs)
  expect(startOfLimit(BUSY, toMs, limitMs)).toBe(fromMs)
  expect(countedBetween(BUSY, fromMs, toMs)).toBe(limitMs)
})

it('a limit without a start or an end stays so', () => {
  expect([endOfLimit(BUSY, Infinity, 1), endOfLimit(BUSY, 0, Infinity)]).toEqual([Infinity, Infinity])
  expect(startOfLimit(BUSY, -Infinity, 1)).toBe(-Infinity)
})

describe('an election on a busy machine', () => {
  let nowMs = 0
  beforeEach(() => {
    fakeTime(() => nowMs, 0.25)
    vi.spyOn(timeoutClock, 'cpuWaits').mockReturnValue(BUSY)
  })

  /** Records and stores a run in which the leader is killed at 1 s, and n2 leads at `electedMs`. */
  function run(electedMs: number) {
    const [book, dir] = [new EvidenceBook(now, () => timeoutClock.cpuWaits()), tempDir()]
    const from = countsOfKinds(book.evidence)
    const recorder = new EvidenceRecorder(dir, {evidence: book.evidence, judged: []})
    book.evidence.faults.push(fault({atMs: 1_000, landedAtMs: 1_000}))
    nowMs = electedMs
    const wallMs = performance.timeOrigin + nowMs
    book.change(change(2, {role: 'leader', wallMs}))
    book.event({number: 1, wallMs, node: 2, kind: 'raft', text: 'n2 LEADER at term 4'} as never)
    recorder.end()
    const stored = readEvidence(dir) as StoredEvidence
    const judged = {number: '1.1', check: '', from, to: countsOfKinds(book.evidence), atMs: nowMs, about}
    const [live, again] = [book.since(undefined), asJudged(stored, judged)].map(e =>
      runCheck(leaderElected, e, about, ''),
    )
    return {dir, stored, live, again}
  }

  it('has one time in a failure, in the events and in the lanes of the report', () => {
    const {dir, stored} = run(13_000)
    const leaderships = [{node: 2, term: 4, atMs: stored.evidence.changes[0].atMs}]
    const {events, roles} = timelineOf(sample('pass'), dir, stored)
    const {story} = storyOfRequests({cites: []}, {group: 'g', evidence: stored.evidence, leaderships, nowMs: Infinity})
    expect([story.events[0].atMs, events[0].at, roles.at(-1)?.from]).toEqual([13_000, 13_000, 13_000])
  })

  it.each([
    [12_000, 'pass'],
    [20_500, 'fail'],
  ])('after %d ms is reported with that time, and is a %s also in `report check`', (tookMs, result) => {
    const {live, again} = run(1_000 + tookMs)
    const reportedMs = live.anomalies?.[0].facts.tookMs ?? Number(/(\d+) ms/.exec(live.seen)?.[1])
    expect([about.leaderWithinMs, live.result, reportedMs]).toEqual([5_000, result, tookMs])
    expect(again).toEqual(live)
  })
})
it('a table of several runs says which of them have waited', () => {
  const idle = sample('pass')
  const busy = {...idle, machine: {...idle.machine, withheldMs: idle.tookMs / 2}}
  const sharesOf = (rows: string[][]): string[] | undefined => rows.find(([name]) => name.includes('CPU'))?.slice(1)
  expect(sharesOf(sideBySide([idle, busy]).rows)).toEqual(['-', '50 %'])
  expect(sharesOf(sideBySide([idle, idle]).rows)).toBeUndefined()
})
