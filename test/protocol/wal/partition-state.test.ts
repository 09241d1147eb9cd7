import {describe, expect, it} from 'vitest'
import {toHex, utf8} from '../../../src/base/bytes.ts'
import {ProtobufError} from '../../../src/protocol/protobuf.ts'
import {
  decodePartitionState,
  encodePartitionState,
  type PartitionState,
} from '../../../src/protocol/wal/partition-state.ts'

const STATE: PartitionState = {
  logStart: 3,
  nextOffset: 300,
  digest: 0xdeadbeef,
  epochs: [
    {epoch: 1, startOffset: 0},
    {epoch: 4, startOffset: 290},
  ],
  producers: [
    {id: 1_000, epoch: 2, batches: [{firstSequence: 5, lastSequence: 6, baseOffset: 298}]},
    {id: 1_001, epoch: 0, batches: [], openFrom: 0, coordinatorEpoch: 0, lastTimestampMs: 9},
  ],
  values: [
    {key: utf8('a'), value: utf8('1')},
    {key: utf8('b'), value: utf8('')},
  ],
  aborted: [{producerId: 7, firstOffset: 3, lastOffset: 5}],
  undecided: [{producerId: 1_001, records: [{key: utf8('a'), value: utf8('2')}]}],
}

const GOLDEN =
  '0801' + // version 1
  '1003' + // log start 3
  '18ac02' + // next offset 300
  '25efbeadde' + // digest
  '2a020801' + // epoch 1 from 0
  '2a05080410a202' + // epoch 4 from 290
  '320e08e80710021a070805100618aa02' + // producer 1000
  '320908e907200128013009' + // producer 1001
  '3a060a0161120131' + // a: 1
  '3a030a0162' + // b
  '4206080710031805' + // what producer 7 aborted
  '4a0b08e90712060a0161120132' // what producer 1001 has not ended

describe('the state of a partition', () => {
  it('formats: its bytes are those of docs/internals/formats.md, and are read back', () => {
    expect(toHex(encodePartitionState(STATE))).toBe(GOLDEN)
    expect(decodePartitionState(encodePartitionState(STATE))).toEqual(STATE)
  })

  it('formats: any byte changed, or the end cut off, gives another state or ProtobufError', () => {
    const bytes = encodePartitionState(STATE)
    for (let at = 0; at < bytes.length; at++)
      for (const change of [1, 0x80, 0xff]) {
        const changed = bytes.slice()
        changed[at] ^= change
        for (const tried of [changed, bytes.slice(0, at)])
          try {
            decodePartitionState(tried)
          } catch (error) {
            expect(error).toBeInstanceOf(ProtobufError)
          }
      }
  })

  it('formats: with what a compaction has kept it is of version 2, which earlier readers refuse; else they go on reading it', () => {
    const passed = [{offset: 9, atMs: 300}]
    const compaction = {index: 5, offset: 9, tombstonesBelow: 2, logStart: 3, passed}
    expect(toHex(encodePartitionState({...STATE, compaction}))).toBe(`${GOLDEN}520f08051009180220032a05080910ac02`)
    const kept = {...STATE, compaction, kept: [utf8('a'), utf8('b')]}
    const bytes = toHex(encodePartitionState(kept))
    expect(bytes).toBe(`0802${GOLDEN.slice(4)}520f08051009180220032a05080910ac025a01615a0162`)
    expect(decodePartitionState(encodePartitionState(kept))).toEqual(kept)
  })

  it('formats: a state of a later version is not read', () => {
    expect(() => decodePartitionState(Uint8Array.of(8, 3))).toThrow(/\b3\b.*\b1\b.*\b2\b/)
  })
})
