import {describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../../../src/base/random.ts'
import {KvModel} from '../../../../../src/search/crash/subjects/adapter/kv-model.ts'
import {LogModel} from '../../../../../src/search/crash/subjects/adapter/log-model.ts'
import type {Model} from '../../../../../src/search/crash/subjects/adapter/model.ts'
import {parseResponse, type StoreKind} from '../../../../../src/search/crash/subjects/adapter/protocol.ts'
import {QueueModel} from '../../../../../src/search/crash/subjects/adapter/queue-model.ts'

const MODELS = {kv: KvModel, log: LogModel, queue: QueueModel}
const supports = new Set(['batch', 'delete', 'keys', 'truncate', 'compact', 'vote'])

/** Calls are separated by semicolons. `> RESPONSE` follows a request, by default `ok`; `?` means that there is none. */
function after(kind: StoreKind, history: string, isBuffered = false) {
  const model: Model = new MODELS[kind]({kind, isBuffered, supports, valueBytesMax: 100})
  const harms = `open; ${history}`.split('; ').flatMap((text, number) => {
    const [request, response = 'ok'] = text.split(' > ')
    return model.apply({number, request: request.split(' '), response: parseResponse(response)})?.harm ?? []
  })
  return {model, harm: harms[0] ?? model.afterReads?.()?.harm ?? 'none'}
}

describe.each([
  [
    'kv',
    false,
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
    true,
    [
      ['put a 1; close; open; get a', 'none'],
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
    false,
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
      ['voted > ok 0 0; vote 5 1; vote 6 2 > ?; open; voted > ok 6 2', 'none'],
      ['vote 5 1; vote 6 2 > ?; open; voted > ok 6 1', 'wrong-data'],
      ['vote 5 1; vote 6 2; open; voted > ok 5 1', 'loss'],
    ],
  ],
  [
    'log',
    true,
    [
      ['read; append 1 a; sync; append 2 b; open; read > ok 1 a', 'none'],
      ['read; append 1 a; append 2 b; sync; open; read > ok 1 a', 'loss'],
      ['read; append 1 a; append 2 b; open; read > ok 2 b', 'wrong-data'],
    ],
  ],
  [
    'queue',
    false,
    [
      ['push a; push b; open; pop > ok a; pop > ok b; pop', 'none'],
      ['push a; push b; open; pop > ok b', 'loss'],
      ['push a; open; pop', 'loss'],
      ['push a; push b; pop > ?; open; pop > ok b; pop', 'none'],
      ['push a; push b; pop > ?; open; pop', 'loss'],
      ['push a; pop > ok a; open; pop > ok a', 'wrong-data'],
      ['push a > ?; open; push b; pop > ok b; pop > ok a', 'wrong-data'],
      ['push a; pop > ok x', 'wrong-data'],
    ],
  ],
  [
    'queue',
    true,
    [
      ['push a; open; pop', 'none'],
      ['push a; sync; open; pop', 'loss'],
      ['push a; sync; pop > ok a; open; pop > ok a', 'none'],
      ['push a; sync; pop > ok a; open; pop', 'none'],
      ['push a; sync; pop > ok a; sync; open; pop > ok a', 'wrong-data'],
    ],
  ],
] as const)('%s, buffered: %s', (kind, isBuffered, cases) => {
  it.each(cases as ReadonlyArray<readonly [string, string]>)('%s: %s', (history, harm) => {
    expect(after(kind, history, isBuffered).harm).toBe(harm)
  })
})

it('reads a log after an error, and then appends behind what it holds', () => {
  const next = (history: string) =>
    after('log', history).model.write('add', {random: new SeededRandom(1), value: () => 'v'})
  expect(next('read; append 1 a b > error full')).toBeUndefined()
  expect(next('read; append 1 a b > error full; read > ok 1 a')).toEqual(['append', '2', 'v'])
})
