import {cpSync, mkdirSync, readFileSync, rmSync, truncateSync, writeFileSync} from 'node:fs'
import {join, resolve} from 'node:path'
import {beforeEach, describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {recordsValid} from '../../../../src/checks/definitions/disk.ts'
import {logsMatch} from '../../../../src/checks/definitions/logs.ts'
import {emptyEvidence} from '../../../../src/checks/evidence.ts'
import {contractOf} from '../../../../src/engines/index.ts'
import {kafkaEvidence} from '../../../../src/engines/kafka/disk/reader/evidence.ts'
import {encodeBatch, readBatchHeader, stampAppendTime} from '../../../../src/protocol/kafka/record-batch.ts'
import {about, disk, evidence} from '../../../checks/evidence.ts'
import {projectRoot} from '../../../helpers/chronik.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const LOG = '__cluster_metadata-0/00000000000000000000.log'
let dir: string

beforeEach(() => {
  dir = tempDir()
  cpSync(join(projectRoot, 'test/fixtures/kafka/static/n1'), join(dir, 'data'), {recursive: true})
})

const metadata = () => kafkaEvidence.logs(dir)[0]

describe('inspect: the directory of a Kafka node, in the words of a Raft group', () => {
  it('the metadata log by offset and epoch, quorum-state as HardState without a commit, topics beside it', () => {
    const [meta, ...topics] = kafkaEvidence.logs(dir)
    expect(meta.group).toBe('__cluster_metadata/0')
    expect(meta.firstIndex).toBe(0)
    expect(meta.entries).toBe(meta.lastIndex + 1)
    expect(meta.terms.map(t => t.term)).toEqual([...meta.terms.map(t => t.term)].sort((a, b) => a - b))
    const state = JSON.parse(readFileSync(join(dir, 'data/__cluster_metadata-0/quorum-state'), 'utf8'))
    expect(meta.hardState).toEqual({
      file: 'data/__cluster_metadata-0/quorum-state',
      at: 0,
      bytes: JSON.stringify(state).length,
      term: state.leaderEpoch,
      vote: Math.max(state.votedId, 0),
    })
    expect([meta.torn, meta.damage, meta.holes, meta.undecodable]).toEqual([[], [], [], []])
    expect(topics.map(t => t.group)).toEqual(['orders/0'])
    expect(topics[0].hardState).toBeUndefined()
    expect(topics[0].entries).toBeGreaterThan(0)
  })

  it('a torn end is torn, a flipped byte in the middle is damage, with its byte', () => {
    const path = join(dir, 'data', LOG)
    const bytes = readFileSync(path)
    truncateSync(path, bytes.length - 7)
    expect(metadata().torn).toHaveLength(1)
    expect(metadata().damage).toEqual([])
    bytes[1_500] ^= 1
    writeFileSync(path, bytes)
    const [damage] = metadata().damage
    expect(damage.file).toBe(`data/${LOG}`)
    expect(damage.at).toBeLessThanOrEqual(1_500)
    expect(damage.at + damage.bytes).toBeGreaterThan(1_500)
    expect(damage.why).toMatch(/CRC-32C/)
    expect(metadata().holes).toHaveLength(1)
  })

  it('a lost quorum-state is no HardState, one that is no JSON is damage', () => {
    const path = join(dir, 'data/__cluster_metadata-0/quorum-state')
    writeFileSync(path, '{"leaderId":1')
    expect(metadata().hardState).toBeUndefined()
    expect(metadata().damage[0]).toMatchObject({file: 'data/__cluster_metadata-0/quorum-state', at: 0})
    rmSync(path)
    expect([metadata().hardState, metadata().votes, metadata().damage]).toEqual([undefined, [], []])
  })

  it('records of clients by offset, of topics only', () => {
    const records = kafkaEvidence.logsAndRecords(dir, () => 0).records
    expect(records.length).toBeGreaterThan(0)
    expect(new Set(records.map(r => r.group))).toEqual(new Set(['orders/0']))
  })

  it('the first record of a log, also when it is alone in its batch', () => {
    const batch = encodeBatch({records: [{value: utf8('first'), timestamp: 0}]})
    mkdirSync(join(dir, 'data/alone-0'))
    writeFileSync(join(dir, 'data/alone-0/00000000000000000000.log'), batch)
    expect(kafkaEvidence.logsAndRecords(dir, () => 0).records.filter(r => r.value === 'first')).toMatchObject([
      {group: 'alone/0', offset: 0},
    ])
  })
})

it('of a Kafka node, only the group that is asked for is read', () => {
  mkdirSync(join(dir, 'data/asked-0'))
  expect(kafkaEvidence.logs(dir, 'asked/0').map(g => g.group)).toEqual(['asked/0'])
})

describe('zeros in the middle of a log of Kafka', () => {
  it.each([
    ['pass', 'a power loss, behind the recovery point', true, 1],
    ['fail', 'a power loss, before the recovery point', true, 2],
    ['fail', 'a kill, which loses no page', false, 1],
  ])('%s after %s', (result, _, losesUnsynced, recoveryPoint) => {
    const [first, lost, last] = [0, 1, 2].map(baseOffset => {
      const batch = Buffer.from(encodeBatch({records: [{value: utf8('a'), timestamp: 0}]}))
      batch.writeBigInt64BE(BigInt(baseOffset))
      return batch
    })
    mkdirSync(join(dir, 'data/holed-0'))
    writeFileSync(join(dir, 'data/holed-0/00000000000000000000.log'), Buffer.concat([first, lost.fill(0), last]))
    const others = Array.from({length: 1_000}, (_, partition) => `other ${partition} 0\n`).join('')
    writeFileSync(join(dir, 'data/recovery-point-offset-checkpoint'), `0\n1001\n${others}holed 0 ${recoveryPoint}\n`)
    const disks = [disk(1, {groups: kafkaEvidence.logs(dir)})]
    expect(recordsValid.judge(evidence({disks}), {...about, losesUnsynced}).result).toBe(result)
  })
})

describe('the metadata logs of two Kafka nodes', () => {
  const judged = (...folders: string[]) => {
    const disks = folders.map((folder, n) => {
      const groups = kafkaEvidence.logsAndRecords(resolve(projectRoot, 'test/fixtures/kafka', folder), () => 0).groups
      return {node: n + 1, dir: folder, after: `life ${n}`, copiedAtMs: 1, groups, records: []}
    })
    return logsMatch.judge(
      {...emptyEvidence(), disks},
      {
        nodes: [1, 2],
        quorum: 2,
        replicas: 2,
        leaderWithinMs: 1,
        losesUnsynced: false,
        engine: contractOf({engine: 'kafka'}),
      },
    )
  }

  it('match when they are copies, and differ between two clusters', () => {
    expect(judged('static/n1', 'static/n1').result).toBe('pass')
    expect(judged('static/n1', 'dynamic/n1').result).toBe('fail')
  })

  it('differ when one batch has other bytes, at the same offset and epoch', () => {
    const log = readFileSync(join(dir, 'data', LOG))
    stampAppendTime(log.subarray(0, readBatchHeader(log).bytes), 1)
    writeFileSync(join(dir, 'data', LOG), log)
    const {result, seen} = judged('static/n1', dir)
    expect(result).toBe('fail')
    expect(seen).toMatchInlineSnapshot(
      `"the logs of n1 and n2 differ at index 0, which has term 1 and different contents"`,
    )
  })
})
