import {describe, expect, it} from 'vitest'
import {accountsOf} from '../../src/app/checks/account.ts'
import {Progress} from '../../src/app/progress.ts'
import type {ApiKey} from '../../src/app/protocol.ts'
import {TrafficObserver} from '../../src/app/traffic-observer.ts'
import {plainCodecs} from '../../src/protocol/kafka/codecs.ts'
import {encodeBatch} from '../../src/protocol/kafka/record-batch.ts'
import {anInput, anOutput, aWrite, judged as judgeAll, relayEvidence} from '../helpers/app.ts'

const PRODUCER = 7
const DUPLICATE_SEQUENCE_NUMBER = 46

describe('a program that writes its outputs and commits its offsets in transactions', () => {
  /** A program with one input a transaction, and who watches it. */
  function program() {
    let nowMs = 0
    const seen = relayEvidence()
    const now = (): number => ++nowMs
    const progress = new Progress(seen, now)
    const witness = new TrafficObserver({
      progress,
      now,
      codecs: plainCodecs(),
      identify: (_, __, {value = []}) => [...value],
    })
    const hears = witness.of(1)
    const say = (key: ApiKey, request: object, response: object): void =>
      (hears(key, request as never) as ((response: object) => void) | undefined)?.(response)
    const reads = (number: number): void => {
      progress.sent(anInput(number, {partition: 0, sentAtMs: nowMs, offset: number}))
      progress.read({instance: 1, topic: 'orders', partition: 0, from: number, to: number + 1, atMs: ++nowMs})
    }
    let producerEpoch = 0
    /** Another producer takes the place of the one before. */
    const begins = (): void => {
      producerEpoch++
    }
    const writes = (number: number, errorCode = 0): void => {
      const records = encodeBatch({
        records: [{key: undefined, value: Uint8Array.of(number), timestamp: 0}],
        producerId: PRODUCER,
        producerEpoch,
        baseSequence: number,
        transactional: true,
      })
      const topic = {name: 'invoices', topicId: ''}
      const partitionResponses = [{index: 0, errorCode}]
      say(
        0,
        {acks: -1, topicData: [{...topic, partitionData: [{index: 0, records}]}]},
        {responses: [{...topic, partitionResponses}]},
      )
    }
    const commits = (committedOffset: number, errorCode = 0): void => {
      const topic = {name: 'orders', topicId: ''}
      const request = {
        groupId: 'g',
        producerId: PRODUCER,
        producerEpoch,
        topics: [{...topic, partitions: [{partitionIndex: 0, committedOffset}]}],
      }
      say(28, request, {topics: [{...topic, partitions: [{partitionIndex: 0, errorCode}]}]})
    }
    const ends = (committed: boolean, errorCode = 0): void => {
      say(26, {producerId: PRODUCER, producerEpoch, committed}, {errorCode})
    }
    const shown = (number: number): void => {
      progress.output(anOutput(number, {atMs: ++nowMs}))
    }
    const judged = (check: string) => judgeAll(seen)[check]
    return {witness, progress, say, seen, begins, reads, writes, commits, ends, shown, judged}
  }

  it('an offset counts as committed when its transaction is, and not before', () => {
    const {commits, ends, judged, reads, seen, shown, progress, writes} = program()
    reads(0)
    writes(0)
    commits(1)
    expect([seen.commits, progress.committedBy(seen.inputs[0])]).toEqual([[], undefined])
    ends(true, 51)
    expect(seen.commits).toEqual([])
    ends(true)
    shown(0)
    expect(progress.committedBy(seen.inputs[0])?.offset).toBe(1)
    expect(accountsOf(seen)[0].doneBy).toMatchObject({group: 'g', offset: 1})
    expect(judged('committedAfterDone')?.result).toBe('pass')
    expect(judged('everyInputHasItsOutput')?.result).toBe('pass')
  })

  it('an input whose transaction was aborted, and that it did not go back to, is lost by the program', () => {
    const {commits, ends, judged, reads, shown, writes} = program()
    reads(0)
    writes(0)
    commits(1)
    ends(false)
    reads(1)
    writes(1)
    commits(2)
    ends(true)
    shown(1)
    const found = judged('everyInputHasItsOutput')
    expect(found?.result).toBe('fail')
    expect(found?.lines).toHaveLength(2)
    expect(found?.lines.map(l => l.text)).toMatchInlineSnapshot(`
      [
        ""order 0"  read by instance 1 at 0.002 s, write acknowledged in a transaction that was not committed at 0.004 s, offset committed at 0.011 s, missing from invoices",
        "its output was written in a transaction that was not committed, and not written again",
      ]
    `)
  })
  it('a repeated write that was there already is acknowledged', () => {
    const {commits, ends, judged, reads, shown, writes} = program()
    reads(0)
    writes(0, DUPLICATE_SEQUENCE_NUMBER)
    commits(1)
    ends(true)
    shown(0)
    expect(judged('committedAfterDone')?.result).toBe('pass')
  })

  it('reports both moments of a commit that advances, and whether an output is then unacknowledged', () => {
    const {commits, ends, progress, reads, witness, writes} = program()
    const moments: string[] = []
    witness.onCommit = (instance, moment) => moments.push(`${moment} ${progress.isExposed(instance, 0)}`)
    reads(0)
    reads(1)
    writes(0)
    for (const offset of [1, 1, 2]) {
      commits(offset)
      ends(true)
    }
    expect(moments).toEqual(['before false', 'after false', 'before false', 'after true'])
    // A kill would not lose a write that is already on its way to the broker.
    progress.wrote(aWrite(1, {askedAtMs: 100, answeredAtMs: undefined}))
    expect([progress.isExposed(1, 99), progress.isExposed(1, 101)]).toEqual([true, false])
  })

  it('knows every member of an instance, in both group protocols', () => {
    const {say, seen, witness} = program()
    witness.nameTopic('t1', 'orders')
    say(11, {groupId: 'old', memberId: '', protocols: []}, {errorCode: 0, memberId: 'm1'})
    const assignment = {topicPartitions: [{topicId: 't1', partitions: [2, 0]}]}
    say(68, {groupId: 'new', memberId: '', memberEpoch: 0}, {errorCode: 0, memberId: 'm2', assignment})
    say(68, {groupId: 'new', memberId: 'm2', memberEpoch: 1}, {errorCode: 0, memberId: 'm2', assignment: null})
    expect(witness.clients.get(1)?.members.all.map(m => `${m.memberId} ${m.protocol}`)).toEqual([
      'm1 classic',
      'm2 consumer',
    ])
    expect(seen.assignments).toMatchObject([{group: 'new', partitions: [0, 2]}])
  })

  it('what a producer left open is not committed by its successor', () => {
    const {begins, commits, ends, reads, seen, writes} = program()
    reads(0)
    writes(0)
    commits(1)
    begins()
    writes(0)
    ends(true)
    expect(seen.writes.map(w => w.transaction)).toEqual(['open', 'committed'])
    expect(seen.commits).toEqual([])
  })
})
