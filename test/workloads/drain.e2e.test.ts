import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {recordCounts} from '../../src/checks/record-counts.ts'
import {readHistoryFile} from '../../src/lab/evidence/read-history.ts'
import {historyVerdict} from '../../src/lab/history-verdict.ts'
import {drain} from '../../src/workloads/drain.ts'
import {HistoryFile} from '../../src/workloads/history-file.ts'
import {Recorder} from '../../src/workloads/recorder.ts'
import {about, evidence} from '../checks/evidence.ts'
import {fakeTime, steppingTime} from '../helpers/fake-time.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const refuse = (type: string) => () => Promise.reject({type})
const EMPTY = {records: [], highWatermark: 0, next: 0}

/** What the stored history says of one acknowledged record, after a final read through this reader. */
async function readBack(reader: object, isMissing = false, missingForMs?: number) {
  const dir = tempDir()
  const now = steppingTime()
  const history = new HistoryFile(join(dir, 'history.jsonl'), now)
  try {
    history.acknowledged(history.invoke({process: 'p', do: 'send', topic: 't', partition: 0, value: 'a'}), 0)
    const clients = {reader: async () => ({logStart: async () => 0, ...reader}), drop: async () => {}} as never
    const world = {history, clients, now, signal: new AbortController().signal, isTopicMissing: async () => isMissing}
    await drain({...world, missingForMs}, {topic: 't', partition: 0, from: 0}, {withinMs: missingForMs ? 100 : 8})
    const {lost, unread} = recordCounts(readHistoryFile(join(dir, 'history.jsonl')))
    return lost ? 'lost' : unread ? 'unread' : 'there'
  } finally {
    history.close()
  }
}

describe('the final read', () => {
  it('finds a record lost when the leader confirms that its log ends before it', async () => {
    expect(await readBack({fetch: async () => EMPTY, logEnd: async () => 0})).toBe('lost')
  })

  it('waits for a new leader whose high watermark lags', async () => {
    const logEnd = refuse('LEADER_NOT_AVAILABLE')
    const responses = [EMPTY, {records: [{offset: 0, value: 'a'}], highWatermark: 1, next: 1}]
    expect(await readBack({fetch: async () => responses.shift(), logEnd})).toBe('there')
    expect(await readBack({fetch: async () => EMPTY, logEnd})).toBe('unread')
  })

  it('reads a lagging end again although the time limit has passed meanwhile', async () => {
    const outcomeOf = (second: object) => {
      let reads = 0
      const fetch = async () => {
        if (++reads > 1) return second
        // The limit passes during the pause that follows the first read.
        setImmediate(() => fakeTime(() => 1_000))
        return EMPTY
      }
      return readBack({fetch, endMayLag: true})
    }
    expect(await outcomeOf({records: [{offset: 0, value: 'a'}], highWatermark: 1, next: 1})).toBe('there')
    expect(await outcomeOf(EMPTY)).toBe('lost')
  })

  it('does not take a lagging end for a loss if no later read succeeds', async () => {
    let reads = 0
    const fetch = async () => (++reads === 1 ? EMPTY : refuse('ECONNREFUSED')())
    expect(await readBack({fetch, endMayLag: true})).toBe('unread')
  })

  it('stops waiting for a topic that stays missing, unless another error interrupts that', async () => {
    const [missing, down] = [refuse('UNKNOWN_TOPIC_OR_PARTITION'), refuse('ECONNREFUSED')]
    const fetch = async () => ({records: [{offset: 0, value: 'a'}], highWatermark: 1, next: 1})
    const outcomeOf = (...errors: Array<typeof down>) =>
      readBack({fetch, logStart: () => errors.shift()?.() ?? 0}, true, 2)
    expect(await outcomeOf(missing, missing)).toBe('lost')
    expect(await outcomeOf(missing, down, missing)).toBe('there')
  })

  it('finds a topic gone only when the brokers say so, and all of them', async () => {
    const logStart = refuse('UNKNOWN_TOPIC_OR_PARTITION')
    expect(await readBack({logStart}, true)).toBe('lost')
    expect(await readBack({logStart}, false)).toBe('unread')
    expect(await readBack({logStart: refuse('ECONNREFUSED')}, true)).toBe('unread')
  })
})

describe('a second final read, after a fault', () => {
  const healthy = {
    logStart: async () => 0,
    fetch: async () => ({records: [{offset: 0, value: 'a'}], highWatermark: 1, next: 1}),
  }

  it.each([
    ['succeeds', healthy, 'pass'],
    ['cannot find the start of the log', {logStart: refuse('ECONNREFUSED')}, 'unknown'],
    ['cannot fetch', {...healthy, fetch: refuse('ECONNREFUSED')}, 'unknown'],
  ])('does not rest on the first read if it %s', async (_, second, expected) => {
    const now = steppingTime()
    const history = new Recorder(now)
    history.acknowledged(history.invoke({process: 'p', do: 'send', topic: 't', partition: 0, value: 'a'}), 0)
    for (const reader of [healthy, second]) {
      const clients = {reader: async () => reader, drop: async () => {}} as never
      const context = {history, clients, now, signal: new AbortController().signal, isTopicMissing: async () => false}
      await drain(context, {topic: 't', partition: 0, from: 0}, {withinMs: 8})
    }
    expect(historyVerdict('', evidence({history: [...history.operations]}), about, '').result).toBe(expected)
  })
})

describe('a partition whose reads keep failing', () => {
  async function countsWith({isHealed = () => true, servesOthers = true, recoversAfter = Infinity}) {
    const now = steppingTime()
    const history = new Recorder(now)
    for (const topic of ['other', 't'])
      history.acknowledged(history.invoke({process: 'p', do: 'send', topic, partition: 0, value: topic}), 0)
    const reader = {
      logStart: async () => 0,
      logEnd: servesOthers ? async () => 1 : refuse('LEADER_NOT_AVAILABLE'),
      fetch: () =>
        recoversAfter-- > 0
          ? refuse('LEADER_NOT_AVAILABLE')()
          : {records: [{offset: 0, value: 't'}], highWatermark: 1, next: 1},
    }
    const clients = {reader: async () => reader, drop: async () => {}} as never
    const world = {history, clients, now, signal: new AbortController().signal, isTopicMissing: async () => false}
    await drain({...world, availability: {isHealed, withinMs: 30}}, {topic: 't', partition: 0, from: 0}, {withinMs: 5})
    const {lost, unread} = recordCounts(history.operations.filter(o => o.topic === 't'))
    return {lost, unread}
  }

  it('is lost on a healed cluster that serves other topics', async () => {
    expect(await countsWith({})).toEqual({lost: 1, unread: 0})
  })

  it('gets the time of a failover, even if the read was given less', async () => {
    expect(await countsWith({recoversAfter: 3})).toEqual({lost: 0, unread: 0})
  })

  it('stays unread while a fault is in force, or if nothing else is served either', async () => {
    expect(await countsWith({isHealed: () => false})).toEqual({lost: 0, unread: 1})
    expect(await countsWith({servesOthers: false})).toEqual({lost: 0, unread: 1})
  })
})
