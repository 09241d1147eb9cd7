import {describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../../../src/base/random.ts'
import {KvModel} from '../../../../../src/search/crash/subjects/adapter/kv-model.ts'
import {LogModel} from '../../../../../src/search/crash/subjects/adapter/log-model.ts'
import type {Intent, Model} from '../../../../../src/search/crash/subjects/adapter/model.ts'
import {parseResponse, type StoreKind} from '../../../../../src/search/crash/subjects/adapter/protocol.ts'
import {QueueModel} from '../../../../../src/search/crash/subjects/adapter/queue-model.ts'
import type {Feature} from '../../../../../src/search/crash/subjects/adapter/store.ts'

const MODELS = {kv: KvModel, log: LogModel, queue: QueueModel}
const FEATURES: Feature[] = ['batch', 'delete', 'keys', 'truncate', 'compact', 'vote', 'snapshot']
const supports = new Set<Feature>([...FEATURES, 'compaction of the whole log', 'a term without a vote'])

/**
 * Calls are separated by semicolons. `> RESPONSE` follows a request, by default `ok`; `?` means that there is none.
 * `&` marks a call that is concurrent with the one before it, and `!` one that follows an injected error.
 */
function after(kind: StoreKind, history: string, promise = 'durable') {
  const model: Model = new MODELS[kind]({
    kind,
    isBuffered: promise !== 'durable',
    isInPageCache: promise === 'in-page-cache',
    closeDiscards: promise === 'close-discards',
    supports,
    valueBytesMax: 100,
  })
  const texts = `open; ${history}`.split('; ')
  const harms = texts.flatMap((text, number) => {
    if (text === 'power loss') return []
    const [request, response = 'ok'] = text.replace(/^[&!]/, '').split(' > ')
    const first = texts.findLastIndex((one, at) => at <= number && !one.startsWith('&'))
    const anomaly = model.apply({
      number,
      request: request.split(' '),
      response: parseResponse(response),
      group: {number: first, request: []},
      followsError: text.startsWith('!') || undefined,
      precedesPowerLoss: texts.includes('power loss', number) || undefined,
    })
    return anomaly?.harm ?? []
  })
  return {model, harm: harms[0] ?? model.afterReads?.()?.harm ?? 'none'}
}

describe.each([
  [
    'kv',
    'durable',
    [
      ['put a 1; open; get a > ok 1', 'none'],
      ['put a 1; open; get a', 'loss'],
      ['put a 1; put a 2; open; get a > ok 1', 'loss'],
      ['put a 1; put a 2 > ?; open; get a > ok 1', 'none'],
      ['put a 1; put a 2 > ?; open; get a > ok 2', 'none'],
      ['put a 1; put a 2 > ?; open; get a', 'loss'],
      ['put a 1 > error full; get a; open; get a > ok 1', 'none'],
      ['put a 1 > error full; put a 2; open; get a > ok 1', 'loss'],
      ['put a 1; delete a; open; get a > ok 1', 'loss'],
      ['put a 1; put b 2; open; get a > ok 2', 'wrong-data'],
      ['put a 1; batch a 2 b 3 > ?; open; get a > ok 1; get b', 'none'],
      ['put a 1; batch a 2 b 3 > ?; open; get a > ok 2; get b', 'wrong-data'],
      ['put a 1; batch a 2 b 3 > ?; open; get a > ok 1; get b > ok 3', 'wrong-data'],
      ['batch a 2 b 3; delete b; open; get a > ok 2; get b', 'none'],
      ['put a 1; put b 2 > ?; keys > ok a', 'none'],
      ['put a 1; keys', 'wrong-data'],
      ['put a 1; keys > ok a a', 'wrong-data'],
      ['put a 1; keys > ok a z', 'wrong-data'],
      ['put a 1; delete a; keys > ok a', 'wrong-data'],
    ],
  ],
  [
    'kv',
    'buffered',
    [
      ['put a 1; close; open; get a', 'loss'],
      ['put a 1; close; power loss; open; get a', 'none'],
      ['put a 1; close; open; power loss; open; get a', 'none'],
      ['put a 1; close > ?; open; get a', 'none'],
      ['put a 1; !close; open; get a', 'none'],
      ['put a 1; sync; power loss; open; get a', 'loss'],
      ['put a 1; sync; open; get a', 'loss'],
      ['put a 1; sync > ?; open; get a', 'none'],
      ['put a 1; sync > error io; sync; open; get a', 'none'],
      ['put a 1; open; sync; open; get a', 'none'],
      ['put a 1; sync; put a 2; put a 3; open; get a > ok 2', 'none'],
      ['batch a 1 b 2; open; get a > ok 1; get b', 'wrong-data'],
    ],
  ],
  [
    'log',
    'durable',
    [
      ['read; append 1 a b; open; read > ok 1 a b', 'none'],
      ['read; append 1 a b; open; read > ok 1 a', 'loss'],
      ['read; append 1 a b; open; read', 'loss'],
      ['read; append 1 a b; open; read > ok 2 b', 'loss'],
      ['read; append 1 a b; open; read > ok 1 a x', 'wrong-data'],
      ['read; append 1 a; open; read > ok 1 a x', 'wrong-data'],
      ['read; append 1 a; open; read > ok 1 a ', 'wrong-data'],
      ['read > ok 0 ', 'none'],
      ['read; append 1 a; open; read > ok NaN a', 'wrong-data'],
      ['read; append 1 a; append 2 b c > ?; open; read > ok 1 a b', 'none'],
      ['read; append 1 a; append 2 b c > ?; open; read > ok 1 a c', 'wrong-data'],
      ['read; append 1 a b; compact 2 > ?; open; read > ok 2 b', 'none'],
      ['read; append 1 a b; compact 2; open; read > ok 1 a b', 'none'],
      ['read; append 1 a b c; compact 2; open; read > ok 3 c', 'loss'],
      ['read; append 1 a b c; truncate 2 d > ?; open; read > ok 1 a', 'none'],
      ['read; append 1 a b c; truncate 2 d > ?; open; read > ok 1 a b', 'none'],
      ['read; append 1 a b c; truncate 2 d > ?; open; read > ok 1 a d c', 'wrong-data'],
      ['read; append 1 a b c; truncate 2 d; open; read > ok 1 a b c', 'loss'],
      ['read; append 1 a b c; truncate 2 d; open; read > ok 1 a d c', 'wrong-data'],
      ['read; append 1 a > ?; open; read > ok 1 a; open; read', 'none'],
      ['read; append 1 a > ?; open; read > ok 1 a; append 2 b; open; read > ok 2 b', 'loss'],
      ['read; append 1 a b > error full; read; append 1 c; open; read > ok 1 c b', 'wrong-data'],
      ['read; append 1 a b; compact 3; open; read', 'none'],
      ['read; append 1 a b; compact 3 > ?; open; read > ok 1 a', 'none'],
      ['read; append 1 a b; compact 3; open; read > ok 1', 'wrong-data'],
      ['read; append 1 a b; compact 3; open; read; append 3 c; open; read > ok 1 c', 'loss'],
      ['read; append 1 a b c d; truncate 2 x; compact 3; open; read > ok 3 c d', 'wrong-data'],
      ['read; append 1 a b; truncate 1 c > ?; open; read', 'none'],
      ['read; append 1 a b; truncate 1 c; open; read', 'loss'],
      ['read; append 1 a b; snapshot 9 > ?; open; read > ok 2 b', 'none'],
      ['read; append 1 a b; snapshot 9 > ?; open; read > ok 10', 'none'],
      ['read; append 1 a b; snapshot 9 > ?; open; read > ok 1', 'loss'],
      ['read; append 1 a b; snapshot 9; open; read > ok 1 a b', 'wrong-data'],
      ['read; append 1 a b; snapshot 9; append 10 c; open; read > ok 10 c', 'none'],
      ['read; append 1 a b; snapshot 9; append 10 c; open; read', 'loss'],
      ['read; append 1 a > error io; &append 2 b; open; read > ok 1 a b', 'none'],
      ['read; append 1 a > error io; &append 2 b; open; read > ok 1 b', 'loss'],
      ['read; append 1 a > ?; &append 2 b > ?; open; read > ok 1 a b', 'none'],
      ['read; append 1 a > ?; &append 2 b > ?; open; read > ok 2 b', 'wrong-data'],
      ['vote 5 0; vote 5 1; open; voted > ok 5 0', 'loss'],
      ['voted > ok 0 0; vote 5 1; vote 6 2 > ?; open; voted > ok 6 2', 'none'],
      ['vote 5 1; vote 6 2 > ?; open; voted > ok 6 1', 'wrong-data'],
      ['vote 5 1; vote 6 2; open; voted > ok 5 1', 'loss'],
    ],
  ],
  [
    'log',
    'buffered',
    [
      ['read; append 1 a; sync; append 2 b; open; read > ok 1 a', 'none'],
      ['read; append 1 a; close; open; read', 'loss'],
      ['read; append 1 a; close; power loss; open; read', 'none'],
      ['read; append 1 a; append 2 b; sync; open; read > ok 1 a', 'loss'],
      ['read; append 1 a; append 2 b; open; read > ok 2 b', 'wrong-data'],
    ],
  ],
  [
    'queue',
    'durable',
    [
      ['push a; push b; open; pop > ok a; pop > ok b; pop', 'none'],
      ['push a; push b; open; pop > ok b', 'loss'],
      ['push a; open; pop', 'loss'],
      ['push a; push b; pop > ?; open; pop > ok b; pop', 'none'],
      ['push a; push b; pop > ?; open; pop', 'loss'],
      ['push a; pop > ok a; open; pop > ok a', 'wrong-data'],
      ['push a > ?; open; push b; pop > ok b; pop > ok a', 'wrong-data'],
      ['push a; &push b; open; pop > ok b; pop > ok a; pop', 'none'],
      ['push a; &push b; open; pop > ok b; pop', 'loss'],
      ['push a; &push b; push c; open; pop > ok b; pop > ok c', 'loss'],
      ['push a; &push b; pop > ?; open; pop > ok a; pop', 'none'],
      ['push a; pop > ok x', 'wrong-data'],
    ],
  ],
  [
    'queue',
    'buffered',
    [
      ['push a; open; pop', 'none'],
      ['push a; sync; open; pop', 'loss'],
      ['push a; close; open; pop', 'loss'],
      ['push a; sync; pop > ok a; open; pop > ok a', 'none'],
      ['push a; sync; pop > ok a; open; pop', 'none'],
      ['push a; sync; pop > ok a; sync; open; pop > ok a', 'wrong-data'],
    ],
  ],
  [
    'kv',
    'in-page-cache',
    [
      ['put a 1; open; get a', 'loss'],
      ['put a 1; power loss; open; get a', 'none'],
      ['put a 1; sync; power loss; open; get a', 'loss'],
    ],
  ],
  ['kv', 'close-discards', [['put a 1; close; open; get a', 'none']]],
] as const)('%s, %s', (kind, promise, cases) => {
  it.each(cases as ReadonlyArray<readonly [string, string]>)('%s: %s', (history, harm) => {
    expect(after(kind, history, promise).harm).toBe(harm)
  })
})

describe('the next write to a log', () => {
  const next = (history: string, intent: Intent, {promise = 'durable', concurrent = [] as string[][]} = {}) =>
    after('log', history, promise).model.write(intent, {random: new SeededRandom(1), value: () => 'v', concurrent})

  it('waits for a read after an error, and then follows what the log holds', () => {
    expect(next('read; append 1 a b > error full', 'add')).toBeUndefined()
    expect(next('read; append 1 a b > error full; read > ok 1 a', 'add')).toEqual(['append', '2', 'v'])
  })

  it('follows the compacted entries of an empty log, and the concurrent appends', () => {
    const concurrent = [['append', '3', 'c', 'd']]
    expect(next('read; append 1 a b; compact 3; open; read', 'add', {concurrent})).toEqual(['append', '5', 'v'])
  })

  it('is another snapshot unless the log is known to have the last one', () => {
    expect(next('read; append 1 a; snapshot 9 > ?; open; read', 'add')?.[0]).toBe('snapshot')
    expect(next('read; append 1 a; snapshot 9 > ?; open; read > ok 10', 'add')).toEqual(['append', '10', 'v'])
  })

  it('compacts no entry that a power loss could take', () => {
    const history = 'read; append 1 a; sync; append 2 b'
    expect(next(history, 'remove all', {promise: 'in-page-cache'})).toEqual(['compact', '2'])
  })

  it('votes only once in a term that it has learned', () => {
    expect(next('read; vote 5 0', 'other')?.[1]).toBe('5')
    expect(next('read; vote 5 0; vote 5 1 > ?; open; read', 'other')?.[1]).not.toBe('5')
  })
})
