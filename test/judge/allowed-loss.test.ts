import {describe, expect, it} from 'vitest'
import {contract as kafka} from '../../src/engines/kafka/contract.ts'
import {runCheck} from '../../src/judge/check.ts'
import {findCheck} from '../../src/judge/checks/index.ts'
import type {About, Operation} from '../../src/judge/evidence.ts'
import {about, disk, evidence} from './evidence.ts'

const send = (number: number, value: string, atMs: number): Operation => ({
  number,
  process: 'idempotent-0.1',
  do: 'send',
  topic: 't',
  partition: 0,
  value,
  acks: -1,
  idempotent: true,
  invokedAtMs: atMs,
  endedAtMs: atMs + 1,
  result: 'ok',
  offset: number - 1,
})
/** Two records were acknowledged, and in the end the log is empty. */
const HISTORY: Operation[] = [
  send(1, 'a', 10),
  send(2, 'b', 20),
  {
    number: 3,
    process: 'final-0',
    do: 'read',
    topic: 't',
    partition: 0,
    final: true,
    from: 0,
    invokedAtMs: 90,
    endedAtMs: 91,
    result: 'ok',
    records: [],
    highWatermark: 0,
  },
]

const lostPower = (...losses: Array<[node: number, atMs: number]>): About => ({
  ...about,
  mayLose: {
    setting: 'flush.messages=1',
    inSyncMin: 2,
    powerLosses: losses.map(([node, atMs]) => ({node, atMs})),
  },
})
const judged = (o: About) => runCheck(findCheck('H10')!, evidence({history: HISTORY}), o, '')

describe('acknowledged from page caches', () => {
  it('a loss is allowed, and told with what would prevent it, when as many nodes lost their power as had to be in sync', () => {
    const {result, because} = judged(lostPower([1, 50], [3, 50]))
    expect(result).toBe('not applicable')
    expect(because).toMatch(
      /allowed, for n1 n3 lost power, and this engine acknowledges what lies in page caches; flush.messages=1 syncs/,
    )
  })

  it.each([
    ['one node alone lost its power', lostPower([1, 50], [1, 60])],
    ['the records came after the power had been lost', lostPower([1, 5], [3, 5])],
    ['nobody lost it', lostPower()],
    ['the engine syncs first', about],
  ])('a loss fails when %s', (_, o) => expect(judged(o).result).toBe('fail'))

  it('an offset that was given again holds two records: allowed when the power was lost between both', () => {
    const again = [HISTORY[0], {...send(2, 'b', 70), offset: 0}]
    const shown = (o: About) => runCheck(findCheck('H3')!, evidence({history: again}), o, '').result
    expect(shown(lostPower([1, 50], [3, 50]))).toBe('not applicable')
    expect(shown(lostPower([1, 80], [3, 80]))).toBe('fail')
  })

  it('a producer is told that it is out of order: allowed when its batch before went with the power', () => {
    const refused = {
      ...send(2, 'b', 70),
      result: 'info',
      offset: undefined,
      error: 'OUT_OF_ORDER_SEQUENCE_NUMBER',
    } as const
    const told = (o: About) => runCheck(findCheck('H4')!, evidence({history: [HISTORY[0], refused]}), o, '').result
    expect(told(lostPower([1, 50], [3, 50]))).toBe('not applicable')
    expect(told(lostPower([1, 5], [3, 5]))).toBe('fail')
    expect(told(lostPower([1, 80], [3, 80]))).toBe('fail')
  })

  it('on the disks, a node that lost its power may lack what it had; the others may not', () => {
    const disks = [1, 2, 3].map(node => disk(node))
    const onDisks = (o: About) => runCheck(findCheck('D7')!, evidence({history: HISTORY, disks}), o, '').result
    const opaque = (o: About): About => ({...o, engine: {metadataGroup: '', rules: {opaqueTopics: true}} as never})
    expect(onDisks(opaque(lostPower([1, 50], [3, 50])))).toBe('not applicable')
    expect(onDisks(opaque(lostPower([1, 50])))).toBe('fail')
  })
})

describe('records whose deletion was acknowledged, and that are read again', () => {
  it('fail a broker, but not Apache Kafka, which stores the start of a log once a minute', () => {
    const deletion = {...send(3, '', 30), process: 'trimmer', do: 'delete', offset: 1, logStart: 1} as const
    const records = ['a', 'b'].map((value, offset) => ({offset, value}))
    const history = [HISTORY[0], HISTORY[1], deletion, {...HISTORY[2], number: 4, records, highWatermark: 2}]
    const read = (o: About) => runCheck(findCheck('H10')!, evidence({history}), o, '').result
    expect([read(about), read({...about, engine: kafka})]).toEqual(['fail', 'pass'])
  })
})
