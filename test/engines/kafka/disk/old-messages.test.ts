import {gzipSync} from 'node:zlib'
import {compressFrameSync} from 'lz4-napi'
import {describe, expect, it} from 'vitest'
import {crc32} from '../../../../src/base/crc32.ts'
import type {ReadOnlyFiles} from '../../../../src/base/io/ports.ts'
import {FileWindow} from '../../../../src/engines/disk/file-window.ts'
import {type KafkaSeen, walkKafka} from '../../../../src/engines/kafka/disk/segment.ts'
import {allCodecs} from '../../../../src/protocol/kafka/codecs.ts'
import {recordsOf} from '../../../../src/protocol/kafka/decoded-records.ts'

const codecs = await allCodecs()

/** One message, written as brokers before 0.11 did. */
function message(o: {
  offset: number
  magic: 0 | 1
  key?: string
  value?: string | Uint8Array
  attributes?: number
  timestamp?: number
}): Buffer {
  const field = (bytes: string | Uint8Array | undefined): Buffer => {
    const length = Buffer.alloc(4)
    length.writeInt32BE(bytes === undefined ? -1 : Buffer.from(bytes).length)
    return Buffer.concat([length, Buffer.from(bytes ?? '')])
  }
  const time = Buffer.alloc(o.magic === 0 ? 0 : 8)
  if (o.magic === 1) time.writeBigInt64BE(BigInt(o.timestamp ?? 1_500_000_000_000))
  const body = Buffer.concat([Buffer.from([o.magic, o.attributes ?? 0]), time, field(o.key), field(o.value)])
  const head = Buffer.alloc(16)
  head.writeBigInt64BE(BigInt(o.offset))
  head.writeInt32BE(body.length + 4, 8)
  head.writeUInt32BE(crc32(body), 12)
  return Buffer.concat([head, body])
}

function walked(bytes: Uint8Array): KafkaSeen[] {
  const files = {
    readAt: (_: string, at: number, into: Uint8Array) => {
      const part = bytes.subarray(at, at + into.length)
      into.set(part)
      return part.length
    },
  } as unknown as ReadOnlyFiles
  return [...walkKafka(new FileWindow(files, 'x', bytes.length))]
}

const opened = (bytes: Uint8Array) =>
  walked(bytes).flatMap(s => {
    if (s.seen !== 'batch') throw new Error(s.why)
    const {records, why} = recordsOf(bytes.subarray(s.at, s.at + s.bytes), s.header, codecs, 'data')
    if (why !== undefined) throw new Error(why)
    return records.map(r => `${r.offset} ${r.timestamp} ${r.key ?? '-'}=${r.value ?? '-'}`)
  })

describe('messages of Kafka before 0.11', () => {
  it('are read one by one, whatever their key and value', () => {
    const v0 = [message({offset: 5, magic: 0, key: 'k', value: 'a'}), message({offset: 6, magic: 0})]
    const v1 = [
      message({offset: 7, magic: 1, value: ''}),
      message({offset: 9, magic: 1, key: 'k', value: 'b'.repeat(300)}),
    ]
    expect(opened(Buffer.concat([...v0, ...v1]))).toEqual([
      '5 -1 k=a',
      '6 -1 -=-',
      '7 1500000000000 -=',
      `9 1500000000000 k=${'b'.repeat(300)}`,
    ])
  })

  it('are unpacked: with magic 1 offsets count from the first of them, and the time may be that of the log', () => {
    const inner = [0, 1, 2].map(offset => message({offset, magic: 1, value: `v${offset}`, timestamp: 5}))
    const packed = gzipSync(Buffer.concat(inner))
    const told = (attributes: number) =>
      opened(message({offset: 12, magic: 1, value: packed, attributes, timestamp: 9}))
    expect(told(1)).toEqual(['10 5 -=v0', '11 5 -=v1', '12 5 -=v2'])
    expect(told(1 | 8)).toEqual(['10 9 -=v0', '11 9 -=v1', '12 9 -=v2'])
  })

  it('are unpacked: with magic 0 offsets stand as they are, and the checksum of an LZ4 head is wrong', () => {
    const inner = [10, 11].map(offset => message({offset, magic: 0, value: `v${offset}`}))
    const frame = Buffer.from(compressFrameSync(Buffer.concat(inner)))
    frame[(frame[4] & 0x08) === 0 ? 6 : 14] ^= 0x5a
    expect(opened(message({offset: 11, magic: 0, value: frame, attributes: 3}))).toEqual(['10 -1 -=v10', '11 -1 -=v11'])
  })

  it('a flipped bit is found wherever it is, and the next message is found behind it', () => {
    const first = message({offset: 0, magic: 1, value: 'first'})
    const second = message({offset: 1, magic: 1, value: 'second'})
    for (let at = 8; at < first.length; at++) {
      const bytes = Buffer.concat([first, second])
      bytes[at] ^= 1
      const seen = walked(bytes)
      expect(seen[0], `byte ${at}`).toMatchObject({seen: 'invalid', at: 0})
      expect(seen.at(-1), `byte ${at}`).toMatchObject({seen: 'batch', at: first.length})
    }
  })
})
