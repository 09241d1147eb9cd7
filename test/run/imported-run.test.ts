import {cpSync, existsSync, readFileSync, truncateSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {readEvidence} from '../../src/lab/evidence/stored-evidence.ts'
import type {Report} from '../../src/report/report.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {reportLines} from '../../src/report/tty.ts'
import {checkImportedRun, parseLog} from '../../src/run/imported-run.ts'
import {recheck} from '../../src/run/recheck.ts'
import {SAVED_AS} from '../engines/saved-logs.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {refusalOf} from '../helpers/refusal.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {reportSchema} from '../report/report-schema.ts'
import {judged as judgedIn, verdict} from './judged.ts'

const fixture = join(projectRoot, 'test/fixtures/chronik-server')
const META = 'wal/__meta/__raft_metadata/0/wal_0_0.log'
let dir: string

beforeEach(() => {
  dir = tempDir()
})

function judged(o: {before?: string; after?: string; logs?: Array<[number, string]>} = {}): Report {
  const logs = o.logs ?? [1, 2, 3].map((n): [number, string] => [n, join(fixture, `after/node${n}/recovery.log`)])
  return judgedIn(dir, {before: o.before ?? join(fixture, 'before'), after: o.after ?? join(fixture, 'after'), logs})
}

/** A log of the server as it would read had it recovered what lies on the disk of that node. */
function soundLog(node: number, o: {leader?: number; until?: string} = {}): [number, string] {
  const states = ['', 'term=1, vote=1, commit=22', 'term=4, vote=2, commit=23', 'term=4, vote=3, commit=22']
  const line = (text: string, at = '2026-11-23T21:12:12.286253Z'): string =>
    `\u001b[2m${at}\u001b[0m \u001b[32m INFO\u001b[0m \u001b[2mchronik_wal::raft_storage_impl\u001b[0m\u001b[2m:\u001b[0m ${text}\n`
  const path = join(dir, `n${node}.log`)
  writeFileSync(
    path,
    [
      line('Starting Raft WAL recovery from "data"'),
      line('✓ Recovered 23 Raft entries (index 1-23)'),
      line(`✓ Recovered HardState: ${states[node]}`),
      ...(o.leader === undefined ? [] : [line(`became leader at term ${o.leader}`, '2026-11-23T21:12:13.1Z')]),
      ...(o.until === undefined ? [] : [line('still here', o.until)]),
    ].join(''),
  )
  return [node, path]
}

describe('verify from: directories and logs of a run made elsewhere', () => {
  it('chronik-server v2.5.0: the run fails; every HardState and every phantom is named by its byte', () => {
    const report = judged()
    expect([report.result, report.exitCode]).toEqual(['fail', 1])
    expect(report.counts).toEqual({passed: 11, failed: 2, unknown: 1, notApplicable: 0})
    expect(report.table.map(t => [t.before?.term, t.before?.commit, t.before?.at, t.after])).toEqual([
      [1, 22, 3215, {term: 1, vote: 1, commit: 0}],
      [4, 23, 3496, {term: 1, vote: 1, commit: 0}],
      [4, 22, 3496, {term: 1, vote: 1, commit: 0}],
    ])
    const hardState = verdict(report, 'hard-state-recovered')
    const entries = verdict(report, 'entries-recovered')
    for (const failed of [hardState, entries]) {
      expect(failed).toMatchObject({result: 'fail', nodes: [1, 2, 3]})
      expect(failed.lines.map(l => `${l.label} ${l.text}`.trimEnd()).join('\n')).toMatchSnapshot()
    }
    const phantoms = entries.cites.filter(c => c.kind === 'place' && /Entry .* index \d+/.test(c.note ?? ''))
    expect(phantoms).toHaveLength(17 + 20 + 20)
    expect(phantoms).toContainEqual({
      kind: 'place',
      node: 2,
      file: `nodes/n2-before/${META}`,
      at: 3496,
      bytes: 63,
      note: expect.stringMatching(/term 4 vote 2 commit 23 .* Entry type 4 term 2 index 23/),
    })
    expect(verdict(report, 'leader-in-logs').result).toBe('unknown')
    expect(verdict(report, 'persisted-state-kept').result).toBe('pass')
    expect(reportSchema.safeParse(JSON.parse(JSON.stringify(report))).error).toBeUndefined()
  })

  it('the run folder is known before the first line that could name it', () => {
    const told: string[] = []
    const paths = {before: join(fixture, 'before'), after: join(fixture, 'after'), out: join(dir, 'run')}
    checkImportedRun(
      {...paths, logs: new Map()},
      path => told.push(path),
      line => told.push(line.say),
    )
    expect(told[0]).toBe(join(dir, 'run'))
    expect(told.length).toBeGreaterThan(1)
  })

  it('all of it stays within 80 columns, the commands to type aside', () => {
    const lines = reportLines(judged(), {paint: text => text, runPath: 'latest', columns: 80})
    const long = lines.filter(l => l.length > 80 && !/ chronik (wal dump|verify from) |^UNKNOWN/.test(l))
    expect(long).toEqual([])
  })

  it('a run folder like any other: reports, copies that are named, and verdicts that judge the same again', () => {
    const report = judged()
    const run = join(dir, 'run')
    for (const name of [
      'report.json',
      'report.md',
      'report.html',
      'report.xml',
      `nodes/n2-after/${META}`,
      'nodes/n2.log',
    ])
      expect(existsSync(join(run, name)), name).toBe(true)
    const stored = readEvidence(run)
    if (!stored) throw new Error('no evidence')
    const again = recheck(report, stored)
    expect(again.map(r => [r.was.number, r.why, r.same])).toEqual(again.map(r => [r.was.number, undefined, true]))
    expect(report.cluster?.directories).toEqual({before: join(fixture, 'before'), after: join(fixture, 'after')})
  })

  it('a server that recovers what lies there passes, in colours too; a leader in its log is seen', () => {
    const report = judged({logs: [soundLog(1), soundLog(2, {leader: 5}), soundLog(3)]})
    expect(verdictsOf(report).filter(v => v.result !== 'pass')).toEqual([])
    expect([report.result, report.exitCode]).toEqual(['pass', 0])
    expect(verdict(report, 'leader-in-logs').seen).toMatchInlineSnapshot(`"n2 reports leading term 5 (n2.log@430)"`)
  })

  it('a leader in a term below the disks of a quorum fails, and so do logs that go on for seconds without one', () => {
    const stale = judged({logs: [soundLog(1), soundLog(2, {leader: 3}), soundLog(3)]})
    const logs = [1, 2, 3].map(n => soundLog(n, {until: '2026-11-23T21:12:42.5Z'}))
    const verdicts = [stale, judged({logs})].map(report => verdict(report, 'leader-in-logs'))
    expect(verdicts.map(({result}) => result)).toEqual(['fail', 'fail'])
    expect([verdicts[0].because, verdicts[1].seen]).toMatchInlineSnapshot(`
      [
        "a quorum had already persisted term 4",
        "no node becomes the leader within 30.2 s",
      ]
    `)
  })

  it.each(
    Object.entries(SAVED_AS),
  )('a log saved by %s fails as the same log does that was saved plainly', (_, save) => {
    const logs = [1, 2, 3].map((n): [number, string] => {
      const path = join(dir, `saved-${n}.log`)
      writeFileSync(path, save(readFileSync(join(fixture, `after/node${n}/recovery.log`), 'utf8')))
      return [n, path]
    })
    const [saved, plain] = [judged({logs}), judged()]
    expect(saved.result).toBe('fail')
    const results = (report: Report): string[] => verdictsOf(report).map(v => `${v.number} ${v.check} ${v.result}`)
    expect(results(saved)).toEqual(results(plain))
  })

  it.each([
    ['two nodes in one file', 'node1-1 | 2026-11-23 up\nnode2-1 | 2026-11-23 up\n'],
    ['UTF-16 without a mark', Buffer.from('2026-11-23 up\n', 'utf16le')],
    ['gzip', Buffer.from([0x1f, 0x8b, 8, 0])],
  ])('a log that tells nothing as it is (%s) is refused with its cause', (_, bytes) => {
    const path = join(dir, 'odd.log')
    writeFileSync(path, bytes)
    const {code, message} = refusalOf(() => judged({logs: [[1, path]]}), dir)
    expect(code).toBe('CHRONIK_USAGE')
    expect(message).toMatchSnapshot()
  })

  it('without a log, what was recovered is unknown, never passed', () => {
    const report = judged({logs: [soundLog(1)]})
    expect(report.result).toBe('unknown')
    expect(verdict(report, 'hard-state-recovered').seen).toMatch(/--node-log 2=PATH.*--node-log 3=PATH/)
    const silent = join(dir, 'silent.log')
    writeFileSync(silent, 'hello\n')
    const ofSilent = verdict(judged({logs: [[1, silent], soundLog(2), soundLog(3)]}), 'hard-state-recovered')
    expect(ofSilent).toMatchObject({result: 'unknown', nodes: [1]})
    expect(ofSilent.seen).toMatchInlineSnapshot(`"n1: its log shows no recovery"`)
  })

  it('committed entries that are gone from the later disk fail, with the byte that says they were committed', () => {
    const after = join(dir, 'after')
    cpSync(join(fixture, 'after'), after, {recursive: true})
    // The second half of the log, cut at the beginning of a record.
    truncateSync(join(after, 'node3', META), 1_604)
    const report = judged({after})
    const gone = verdict(report, 'persisted-state-kept')
    expect(gone).toMatchObject({result: 'fail', nodes: [3]})
    expect(gone.cites).toContainEqual(expect.objectContaining({kind: 'place', node: 3, at: 3496}))
    expect(gone.lines.map(l => l.text)).toMatchInlineSnapshot(`
      [
        "the log of n3 had term 4 vote 3 commit 22, and now has term 1 vote 1 commit 10, at wal_0_0.log@3496 → wal_0_0.log@1448",
        "the log of n3 has lost the entries 12 to 22, which were committed, at wal_0_0.log@3496",
        "chronik wal dump RUN/nodes/n3-before/wal/__meta/__raft_metadata/0/wal_0_0.log --at 3496 --hex",
        "bug report in findings/fails-persisted-state-kept",
      ]
    `)
  })

  it('says what it needs', () => {
    const refusals = [
      () => judged({before: join(dir, 'none')}),
      () => judged({after: dir}),
      () => judged({logs: [[4, join(fixture, 'after/node1/recovery.log')]]}),
      () => judged({logs: [[1, join(dir, 'none')]]}),
      () => parseLog('x'),
    ].map(act => refusalOf(act, dir))
    expect(refusals.map(({code}) => code)).toEqual(Array(5).fill('CHRONIK_USAGE'))
    expect(refusals.map(({message}) => message.replaceAll(fixture, 'FIXTURE'))).toMatchInlineSnapshot(`
      [
        "BEFORE: no folder DIR/none",
        "AFTER: DIR contains no folder node1, node2, …",
        "--node-log 4=…: FIXTURE/before contains no node4",
        "--node-log 1=DIR/none: there is no such file",
        "--node-log x: expected N=PATH, such as 1=n1.log",
      ]
    `)
    expect(parseLog('n2=a=b')).toEqual([2, 'a=b'])
  })
})
