import {cpSync, mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {utf8} from '../../../../src/base/bytes.ts'
import {runCheck} from '../../../../src/checks/check.ts'
import {CHECKS} from '../../../../src/checks/definitions/index.ts'
import {kafkaEvidence} from '../../../../src/engines/kafka/disk/reader/evidence.ts'
import {allCodecs} from '../../../../src/protocol/kafka/codecs.ts'
import {encodeBatch, stampBatch} from '../../../../src/protocol/kafka/record-batch.ts'
import {disk, evidence} from '../../../checks/evidence.ts'
import {KAFKA} from '../../../checks/incident.ts'
import {projectRoot} from '../../../helpers/chronik.ts'
import {PACK, type Packer, packedBatch} from '../../../helpers/compressed-batch.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

/** A real data directory with one more partition, t/0. */
function directory(batches: Uint8Array[], {highWatermark = 0, logStart = 0, id = 'A'.repeat(22)} = {}) {
  const dir = tempDir()
  cpSync(join(projectRoot, 'test/fixtures/kafka/static/n1'), dir, {recursive: true})
  mkdirSync(join(dir, 't-0'))
  writeFileSync(join(dir, 't-0/00000000000000000000.log'), Buffer.concat(batches))
  writeFileSync(join(dir, 't-0/partition.metadata'), `version: 0\ntopic_id: ${id}\n`)
  writeFileSync(join(dir, 'replication-offset-checkpoint'), `0\n1\nt 0 ${highWatermark}\n`)
  writeFileSync(join(dir, 't-0/leader-epoch-checkpoint'), `0\n1\n1 ${logStart}\n`)
  return dir
}

/** `a1 - c2`: a value and its leader epoch for each offset; a hyphen for one that was compacted away. */
function replica(node: number, log: string, options = {}) {
  const batches = log.split(' ').flatMap(([value, epoch], offset) => {
    const batch = encodeBatch({records: [{value: utf8(value), timestamp: 0}]})
    stampBatch(batch, offset, Number(epoch))
    return value === '-' ? [] : [batch]
  })
  return disk(
    node,
    kafkaEvidence.logsAndRecords(directory(batches, options), () => 0),
  )
}

const result = (id: string, ...disks: Array<ReturnType<typeof disk>>) =>
  runCheck(CHECKS.get(id)!, evidence({disks}), KAFKA, '').result

describe("Kafka's topic replicas", () => {
  it.each([
    ['is behind', 'a1', 1, 'pass'],
    ['has other bytes in the same epoch', 'a1 x1', 0, 'fail'],
    ['diverged, and then followed again (KIP-101)', 'a1 x0 c2', 0, 'fail'],
    ['has an uncommitted tail of another epoch', 'a1 b1 x1', 2, 'pass'],
    ['holds that tail for committed', 'a1 b1 x1', 3, 'fail'],
    ['was compacted', 'a1 - c2', 3, 'pass'],
  ])('logs-match, when a follower %s', (_, log, highWatermark, expected) => {
    expect(result('logs-match', replica(1, 'a1 b1 c2', {highWatermark: 3}), replica(2, log, {highWatermark}))).toBe(
      expected,
    )
  })

  it.each([
    [2, 2, 'pass'],
    [2, 1, 'fail'],
  ])('logs-match, for a difference at offset 1 of logs that start at %i and %i: %s', (one, other, expected) => {
    expect(
      result('logs-match', replica(1, 'a1 b2 c3', {logStart: one}), replica(2, 'a1 x1 c3', {logStart: other})),
    ).toBe(expected)
  })

  it('logs-match does not compare two topics that had the same name', () => {
    expect(result('logs-match', replica(1, 'a1'), replica(2, 'x1', {id: `B${'A'.repeat(21)}`}))).toBe('pass')
  })

  it.each([
    ['replaced its uncommitted tail', 'a1 b1 x2', 'pass'],
    ['deleted its oldest record', '- b1 c1', 'pass'],
    ['lost a committed record', 'a1', 'fail'],
    ['has one of another epoch in its place', 'a1 b2', 'fail'],
    ['has other bytes in its place', 'a1 x1', 'fail'],
  ])('persisted-state-kept, when a replica %s', (_, log, expected) => {
    expect(result('persisted-state-kept', replica(1, 'a1 b1 c1', {highWatermark: 2}), replica(1, log))).toBe(expected)
  })
})

describe('compressed batches', () => {
  it.each(Object.keys(PACK) as Packer[])('are decoded: %s', async codec => {
    const dir = directory([packedBatch(codec, ['a', 'b'])])
    const {records} = kafkaEvidence.logsAndRecords(dir, () => 0, await allCodecs())
    expect(records.filter(r => r.group === 't/0').map(r => r.value)).toEqual(['a', 'b'])
  })

  it('are listed as undecoded when their codec is missing', () => {
    const {undecoded} = kafkaEvidence.logsAndRecords(directory([packedBatch('lz4', ['a', 'b'])]), () => 0)
    expect(undecoded).toContainEqual({why: expect.stringContaining('lz4'), batch: {group: 't/0', from: 0, to: 1}})
  })
})
