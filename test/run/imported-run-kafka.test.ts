import {cpSync, readFileSync, truncateSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import type {Report} from '../../src/report/report.ts'
import {verdictsOf} from '../../src/report/report.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {judged as judgedIn, verdict} from './judged.ts'

// Three replicas of one metadata log, as Kafka 4.3.1 left them when all were killed: byte for byte the same, with their
// own quorum-state.
const fixture = join(projectRoot, 'test/fixtures/kafka/static/n1')
const QUORUM_STATE = '__cluster_metadata-0/quorum-state'
const LOG = '__cluster_metadata-0/00000000000000000000.log'
const VOTES = [-1, 1, -1]
let dir: string

beforeEach(() => {
  dir = tempDir()
  for (const side of ['before', 'after'])
    for (const [i, votedId] of VOTES.entries()) {
      cpSync(fixture, join(dir, side, `node${i + 1}`), {recursive: true})
      state(side, i + 1, {votedId})
    }
  writeFileSync(join(dir, 'before', 'expected.jsonl'), 'somebody else\n')
})

function state(side: string, node: number, change: {votedId?: number; leaderEpoch?: number; leaderId?: number}): void {
  const path = join(dir, side, `node${node}`, QUORUM_STATE)
  writeFileSync(path, JSON.stringify({...JSON.parse(readFileSync(path, 'utf8')), ...change}))
}

function judged(logs: Array<[number, string]> = []): Report {
  return judgedIn(dir, {before: join(dir, 'before'), after: join(dir, 'after'), logs})
}

/** What a node of Kafka prints when it is started on such a directory. */
function log(node: number, o: {epoch?: number; vote?: number; end?: number; leads?: number} = {}): [number, string] {
  const line = (at: string, text: string): string => `2026-11-26T09:35:${at}Z INFO ${text}\n`
  const vote =
    (o.vote ?? VOTES[node - 1]) < 0
      ? 'Optional.empty'
      : `Optional[ReplicaKey(id=${o.vote ?? VOTES[node - 1]}, directoryId=x)]`
  const path = join(dir, `n${node}.log`)
  writeFileSync(
    path,
    [
      line(
        '49.334',
        '[LogLoader partition=__cluster_metadata-0, dir=/d] Loading producer state till offset 0 (UnifiedLog)',
      ),
      line(
        '49.374',
        `[LogLoader partition=__cluster_metadata-0, dir=/d] Loading producer state till offset ${o.end ?? 120} (UnifiedLog)`,
      ),
      line(
        '49.855',
        `[RaftManager id=${node}] Completed transition to UnattachedState(epoch=${o.epoch ?? 2}, leaderId=OptionalInt[1], votedKey=${vote}, voters=[1, 2, 3]) from null (QuorumState)`,
      ),
      ...(o.leads
        ? [
            line(
              '50.900',
              `[RaftManager id=${node}] Completed transition to Leader(localVoterNode=x, epoch=${o.leads}) from CandidateState(x) (QuorumState)`,
            ),
          ]
        : []),
    ].join(''),
  )
  return [node, path]
}

describe('verify from: directories of Apache Kafka', () => {
  it('seen as what they are; the same before and after passes, and logs that say so too', () => {
    const report = judged([1, 2, 3].map(n => log(n, {end: lastOffset() + 1, ...(n === 2 ? {leads: 3} : {})})))
    expect(report.cluster).toMatchObject({engine: 'kafka', nodes: 3})
    expect(verdictsOf(report).filter(v => v.result !== 'pass')).toEqual([])
    expect(report.table.map(t => [t.before?.term, t.before?.vote, t.after?.term])).toEqual([
      [2, 0, 2],
      [2, 1, 2],
      [2, 0, 2],
    ])
    expect(verdict(report, 'leader-in-logs').seen).toMatchInlineSnapshot(`"n2 reports leading term 3 (n2.log@480)"`)
  })

  it('a node that says another epoch, or another end of its log, than lies on its disk fails', () => {
    const report = judged([
      log(1, {end: lastOffset() + 1}),
      log(2, {epoch: 1, end: lastOffset() + 1}),
      log(3, {end: 7}),
    ])
    expect(verdict(report, 'hard-state-recovered')).toMatchObject({result: 'fail', nodes: [2]})
    expect(verdict(report, 'hard-state-recovered').lines.map(l => l.text)).toMatchInlineSnapshot(`
      [
        "disk  term 2 vote 1               quorum-state@0, 152 bytes",
        "node  term 1 vote 1               n2.log@263",
        "n2 can vote a second time in term 2: the earlier votes were lost",
        "chronik wal dump RUN/nodes/n2-before/__cluster_metadata-0/quorum-state --at 0 --hex",
        "bug report in findings/fails-hard-state-recovered",
      ]
    `)
    expect(verdict(report, 'entries-recovered')).toMatchObject({result: 'fail', nodes: [3]})
  })

  it('a follower may replace its vote only with a leader that it did not know yet', () => {
    state('before', 2, {leaderId: -1})
    state('after', 2, {votedId: -1, leaderId: 1})
    expect(verdict(judged(), 'persisted-state-kept').result).toBe('pass')
    state('after', 2, {leaderId: -1})
    expect(verdict(judged(), 'persisted-state-kept').result).toBe('fail')
  })

  it('a vote that is forgotten, an epoch that went back, a second vote in an epoch fail', () => {
    const reasons = [{votedId: -1}, {votedId: 3}, {votedId: 1, leaderEpoch: 1}].map(change => {
      state('after', 2, change)
      const kept = verdict(judged(), 'persisted-state-kept')
      expect(kept).toMatchObject({result: 'fail', nodes: [2]})
      return kept.because
    })
    expect(reasons).toMatchInlineSnapshot(`
      [
        "",
        "",
        "",
      ]
    `)
  })

  it('metadata that a quorum held and that is gone afterwards fails; what one node alone held may go', () => {
    const last = lastOffset()
    truncateSync(join(dir, 'after/node1', LOG), 2_000)
    const gone = verdict(judged(), 'persisted-state-kept')
    expect(gone).toMatchObject({result: 'fail', nodes: [1]})
    expect(gone.anomalies).toMatchObject([{kind: 'entries-missing', facts: {from: 15, to: last}}])
    for (const node of [2, 3]) truncateSync(join(dir, 'before', `node${node}`, LOG), 2_000)
    for (const node of [2, 3]) truncateSync(join(dir, 'after', `node${node}`, LOG), 2_000)
    expect(verdict(judged(), 'persisted-state-kept').result).toBe('pass')
  })

  it('without logs what was recovered is unknown, and says so', () => {
    const report = judged()
    expect([report.result, report.exitCode]).toEqual(['unknown', 3])
    expect(verdict(report, 'hard-state-recovered').seen).toContain('--node-log 1=PATH')
    const silent = join(dir, 'silent.log')
    writeFileSync(silent, 'hello\n')
    const {result, seen} = verdict(judged([[1, silent]]), 'hard-state-recovered')
    expect(result).toBe('unknown')
    expect(seen).toMatchInlineSnapshot(
      `"n1: its log shows no recovery, n2: no log was given (--node-log 2=PATH), n3: no log was given (--node-log 3=PATH)"`,
    )
  })
})

function lastOffset(): number {
  const dump = readFileSync(join(fixture, `${LOG}.dump.txt`), 'utf8')
  return Number([...dump.matchAll(/lastOffset: (\d+)/g)].at(-1)?.[1])
}
