import {crc32} from 'node:zlib'
import {expect, it} from 'vitest'
import {defaultWalParts} from '../../../src/broker/wal/parts.ts'
import {scanSegment} from '../../../src/broker/wal/segment-scan.ts'
import {entry, LogLab, segment, unit} from './log-lab.ts'

it('a scan finds batches that cross the end of its window or exceed it, and the checksum of all', async () => {
  const lab = new LogLab(undefined, {segmentBytesMax: 1 << 30})
  const log = await lab.open()
  const sizes = [10, 700_000, 10, 700_000, 10, 2_500_000, 10, 10]
  for (const [at, bytes] of sizes.entries()) await log.append(unit([entry(at + 1, 1, bytes)]))
  await log.close()

  const file = await lab.disk.open(segment(0), 'read')
  const group = {topic: 'orders', partition: 0, topicBytes: 6, logId: lab.listed}
  const indexes: number[] = []
  const scanned = await scanSegment(segment(0), 0, file, group, defaultWalParts, ({entries}) =>
    indexes.push(...entries.map(e => e.index)),
  )
  const bytes = lab.disk.bytes(segment(0))
  expect(indexes).toEqual([1, 2, 3, 4, 5, 6, 7, 8])
  expect([scanned.invalid, scanned.size, scanned.crc32]).toEqual([undefined, bytes.length, crc32(bytes)])
})
