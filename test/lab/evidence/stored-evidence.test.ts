import {statSync, truncateSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {gzipSync} from 'node:zlib'
import {beforeEach, describe, expect, it} from 'vitest'
import type {JournalEvent} from '../../../src/base/contracts/journal.ts'
import {runCheck} from '../../../src/checks/check.ts'
import {CHECKS} from '../../../src/checks/definitions/index.ts'
import type {Verdict} from '../../../src/checks/verdict.ts'
import {
  asJudged,
  countsOfKinds,
  EVIDENCE_FILE,
  EvidenceWriter,
  type Judged,
  readEvidence,
} from '../../../src/lab/evidence/stored-evidence.ts'
import type {NumberedVerdict} from '../../../src/lab/results.ts'
import type {Report} from '../../../src/report/report.ts'
import {recheck} from '../../../src/run/recheck.ts'
import {about, Book, disk, evidence, reading, start} from '../../checks/evidence.ts'
import {refusalOf} from '../../helpers/refusal.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {sample} from '../../report/sample-report.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

const book = new Book().sent('a', 0).sent('b', 1).drained({0: 'a', 1: 'b'}, 2)
const all = evidence({
  history: book.operations,
  disks: [disk(1), disk(2)],
  readings: [reading(1)],
  starts: [{...start(1), caughtUpAtMs: 5}],
})
const event = (text: string): JournalEvent => ({number: 1, wallMs: 1, monotonicNs: '1', kind: 'fault', text})
const none = countsOfKinds(evidence({}))
const judged = (number: string, check: string, atMs: number): Judged => ({
  number,
  check,
  from: none,
  to: countsOfKinds(all),
  atMs,
  about,
})
const report = (checks: Array<Pick<Verdict, 'check' | 'result' | 'seen'>>): Report => {
  const template = sample('pass').steps[0].checks[0]
  const step = {...sample('pass').steps[0]}
  step.checks = checks.map((c, n): NumberedVerdict => ({...template, ...c, number: `1.${n + 1}`}))
  return {...sample('pass'), steps: [step]}
}

describe('stored evidence', () => {
  it('what was written is read back, but the history, which has its own file', () => {
    new EvidenceWriter(
      dir,
      {
        evidence: all,
        judged: [judged('1.1', 'no-lost-write', 9)],
        cpuWaits: [
          [5, 0],
          [105, 40],
        ],
      },
      1_700_000_000_000,
    ).add()
    const read = readEvidence(dir)
    expect(read?.evidence).toEqual({...all, history: []})
    expect(read?.judged).toEqual([judged('1.1', 'no-lost-write', 9)])
    expect(read?.cpuWaits).toEqual([
      [5, 0],
      [105, 40],
    ])
    expect(read?.timeOf(1_700_000_000_200)).toBe(200)
  })

  it('what a run that was cut off had seen is there, up to what was being written; what changed later counts', () => {
    const begun = {...start(1)}
    const seen = evidence({disks: [disk(1)], starts: [begun], events: [event('kill')]})
    const writer = new EvidenceWriter(dir, {evidence: seen, judged: [], cpuWaits: []}, 0)
    writer.add()
    begun.caughtUpAtMs = 7
    seen.starts.push(start(2))
    seen.disks.push(disk(2))
    seen.events.push(event('start'))
    writer.add()
    expect(readEvidence(dir)?.evidence).toEqual(seen)
    const file = join(dir, EVIDENCE_FILE)
    const {size} = statSync(file)
    seen.readings.push(reading(1))
    writer.add()
    for (let bytes = statSync(file).size - 1; bytes > size; bytes--) {
      truncateSync(file, bytes)
      expect(readEvidence(dir)?.evidence).toEqual({...seen, readings: []})
    }
  })

  it('a run that left none has none; foreign bytes are refused', () => {
    expect(readEvidence(dir)).toBeUndefined()
    writeFileSync(join(dir, EVIDENCE_FILE), 'no gzip')
    expect(() => readEvidence(dir)).toThrow()
    writeFileSync(join(dir, EVIDENCE_FILE), gzipSync('{"of no kind":1}\n'))
    expect(refusalOf(() => readEvidence(dir), dir).message).toMatchInlineSnapshot(
      `"DIR/evidence.jsonl.gz: unknown line type"`,
    )
  })

  it('a verdict is judged again on what was there at its time, and on no more', () => {
    const stored = {evidence: all, judged: [], cpuWaits: []}
    const early = asJudged(stored, {...judged('1.1', 'no-lost-write', 3.5), to: {...countsOfKinds(all), disks: 1}})
    expect(early.disks).toHaveLength(1)
    // At 3.5 ms the second send is under way: it began at 3, and its answer of 4 is not there yet.
    expect(early.history.map(o => o.result)).toEqual(['ok', 'open'])
    expect(early.history[1].offset).toBeUndefined()
    expect(early.starts[0].caughtUpAtMs).toBeUndefined()
    expect(asJudged(stored, judged('1.1', 'no-lost-write', 99))).toEqual({
      ...all,
      cpuWaits: [],
      runFaults: all.faults,
      runStarts: all.starts,
    })
    // Stored in whole microseconds, the last answer may seem to come after the check that followed it.
    const lastMs = Math.max(...all.history.map(o => o.endedAtMs ?? 0))
    expect(asJudged(stored, judged('1.1', 'no-lost-write', lastMs - 0.0004)).history).toEqual(all.history)
  })

  it('the same evidence gives the same verdict; a changed history another, and it says so', () => {
    const check = CHECKS.get('no-lost-write')
    if (!check) throw new Error('no no-lost-write')
    const was = runCheck(check, all, about, '')
    const stored = {evidence: all, judged: [judged('1.1', 'no-lost-write', 99)], cpuWaits: [], timeOf: Number}
    const r = report([
      was,
      {check: 'lab-assertion', result: 'pass', seen: 'a'},
      {check: 'one-leader-per-term', result: 'pass', seen: 'x'},
    ])
    expect(recheck(r, stored).map(x => [x.same, x.now?.result])).toEqual([
      [true, 'pass'],
      [true, undefined],
      [true, undefined],
    ])
    expect(recheck(r, stored).map(x => x.why)).toMatchInlineSnapshot(`
      [
        undefined,
        "asserted by the lab",
        "its evidence was not stored",
      ]
    `)
    const sameAs = (seen: string) => recheck(report([{...was, seen}]), stored)[0].same
    expect(sameAs(was.seen.replace(/[a-z]+/, 'worded by another release'))).toBe(true)
    expect(recheck(report([{...was, result: 'fail'}]), stored)[0].same).toBe(false)
    const lost = {...all, history: new Book().sent('a', 0).sent('b', 1).drained({1: 'b'}, 2).operations}
    expect(recheck(r, {...stored, evidence: lost})[0]).toMatchObject({same: false, now: {result: 'fail'}})
  })

  it.each([
    [{reason: 'overloaded'}, undefined],
    [{reason: 'node exited'}, undefined],
    [{reason: 'stalled'}, undefined],
    [{reason: 'no evidence'}, 'fail'],
  ] as const)('an unknown result with %j becomes %s, although its check fails', (reason, now) => {
    const lost = {...all, history: new Book().sent('a', 0).sent('b', 1).drained({1: 'b'}, 2).operations}
    const stored = {evidence: lost, judged: [judged('1.1', 'no-lost-write', 99)], cpuWaits: [], timeOf: Number}
    const was = {...runCheck(CHECKS.get('no-lost-write')!, lost, about, ''), result: 'unknown', ...reason} as const
    expect(recheck(report([was]), stored)[0].now?.result).toBe(now)
  })
})
