import {describe, expect, it} from 'vitest'
import {DONE_ROWS} from '../../src/app/checks/evidence.ts'
import {Ids} from '../../src/app/ids.ts'
import {Outputs} from '../../src/app/outputs.ts'
import {fill} from '../../src/app/placeholders.ts'
import {Progress} from '../../src/app/progress.ts'
import {Serde} from '../../src/app/serde/serde.ts'
import {Templates} from '../../src/app/templates.ts'
import {utf8} from '../../src/base/bytes.ts'
import {encodeBatch, iterateRecords} from '../../src/protocol/kafka/record-batch.ts'
import {anInput, relayEvidence} from '../helpers/app.ts'

const ids = new Ids(true, '0123456789abcdef01234567')

describe('inputs', () => {
  it('have ids that are valid, and are recognized in every form', () => {
    const {id, uuid, int} = ids.of(418)
    expect(uuid).toMatch(/^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-8[\da-f]{3}-[\da-f]{12}$/)
    expect(Number(int)).toBeLessThan(2 ** 31)
    for (const text of [id, uuid, uuid.toUpperCase().replaceAll('-', ''), `{"n":${int}}`])
      expect(ids.in(text)).toEqual([418])
    for (const text of [`1${int}`, `${int}1`, `12:00:01.${int}`]) expect(ids.in(text)).toEqual([])
  })

  it('give each topic the same keys, and avoid the ids of an earlier run', () => {
    const kind = (topic: string, value: string) => ({topic, value, key: 'k{key}', headers: {at: '{time}'}})
    const templates = new Templates({kinds: [kind('a', 'x{seq}'), kind('a', 'y{seq}'), kind('b', '{other}')]})
    const all = [0, 1, 2, 3].map(n => templates.render(n, 7)).map(r => `${r.topic} ${r.key} ${r.value} ${r.headers.at}`)
    expect(all).toEqual(['a k0 x0 7', 'b k0 {other} 7', 'a k1 y1 7', 'b k1 {other} 7'])
    const earlier = templates.ids.of(1).id
    templates.avoid(earlier)
    expect(templates.ids.in(earlier)).toEqual([])
  })

  it('leave shell variables alone', () => {
    expect(fill(`{port} $\{port} {constructor}`, {port: 1})).toBe(`1 $\{port} {constructor}`)
  })

  it('carry their headers in a record batch', () => {
    const headers = Array.from({length: 70}, (_, n) => ({key: `é${n}`, value: n > 0 ? utf8('v') : undefined}))
    const records = [...iterateRecords(encodeBatch({records: [{headers, timestamp: 1}, {timestamp: 2}]}))]
    expect(records.map(r => r.headers.map(h => [h.key, h.value?.length]))).toEqual([
      headers.map(h => [h.key, h.value?.length]),
      [],
    ])
  })
})

describe('outputs', () => {
  async function collector(reset?: string) {
    const progress = new Progress(relayEvidence(), () => 0)
    for (const number of [0, 1, 2]) progress.sent(anInput(number))
    const serde = await Serde.load({schemas: [], inputs: [], ignore: ['at']}, {})
    const outputs = new Outputs({
      spec: {outputs: ['counts'], aggregates: [], reset},
      progress,
      templates: Object.assign(new Templates({kinds: []}), {ids}),
      serde,
      now: () => 0,
    })
    return {outputs, numbers: () => progress.seen.outputs.map(o => o.number).sort()}
  }

  it('of --done are a multiset, which may shrink and may hold rows of other runs', async () => {
    const {outputs, numbers} = await collector()
    for (const printed of [[2], [0, 2], [2, 1, 0, 2], [1, 2]]) {
      outputs.rows(['ffffff-000001', ...printed.map(n => ids.of(n).id)])
      expect(numbers()).toEqual(printed.toSorted())
    }
  })

  it('of --done without ids are totals only with --reset', async () => {
    for (const reset of [undefined, 'true']) {
      const {outputs} = await collector(reset)
      outputs.rows(['a|1'])
      outputs.rows(['a|2'])
      expect([...outputs.finalValues(outputs.aggregates).keys()]).toEqual(reset ? [`${DONE_ROWS} "a|2"`] : [])
    }
  })

  it('without ids keep the last value of each key, without ignored fields', async () => {
    const {outputs} = await collector()
    for (const [key, value] of [['a', '1'], ['b', '1'], ['a', '{"z":{"at":5},"n":2}'], ['b']])
      outputs.record('counts', 0, {
        key: utf8(key),
        value: value ? utf8(value) : undefined,
        headers: [],
        offset: 0,
        timestamp: 0,
      })
    expect([...outputs.finalValues(outputs.aggregates)]).toEqual([['counts "a"', '{"n":2,"z":{}}']])
  })
})
