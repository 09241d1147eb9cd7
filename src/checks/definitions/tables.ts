import {some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {describeAnomaly} from '../anomalies/index.ts'
import {defineCheck, nothingToCheck} from '../check.ts'
import {lostValues, type Put, tablesIn} from '../tables.ts'
import {fail, pass, unknown} from '../verdict.ts'

const CITES_MAX = 20

export const newestValueStays = defineCheck({
  name: 'newest-value-stays',
  title: 'compaction keeps the latest value of each key',
  description: 'A new consumer of a compacted topic gets the latest value of each key, and no deleted key.',
  source: 'client history',
  needs: ['compaction'],
  evidence: ['history'],
  judge: ({history}, about) => {
    const expected = 'reading a compacted topic from the start returns the latest value of each key and no deleted key'
    const tables = tablesIn(history)
    const keysOf = (puts: readonly Put[]): Set<string> => new Set(puts.map(put => `${put.at} ${put.key}`))
    const keys = keysOf(tables.written)
    if (keys.size === 0)
      return nothingToCheck({expected, seen: 'no key was written', because: 'there was nothing to compare'}, about)
    const unread = [...new Set(tables.written.map(put => put.at))].filter(at => {
      const last = history.findLast(o => o.table && o.final && o.result === 'ok' && `${o.topic}/${o.partition}` === at)
      return !last || (last.next ?? 0) < (last.highWatermark ?? Number.POSITIVE_INFINITY)
    })
    if (unread.length > 0)
      return unknown({
        reason: 'unreadable',
        expected,
        seen: `not read to the end: ${some(unread)}`,
        because: 'unread records cannot be checked',
      })
    const lost = lostValues(tables)
    if (lost.length === 0)
      return pass({
        expected,
        seen: `${count(keys.size, 'key')} as last written, of ${tables.written.length} writes`,
        occasions: keysOf(tables.written.filter(put => put.result !== 'fail')).size,
      })
    const operations = history.filter(o =>
      lost.some(({facts: {at, key}}) => key === o.key && at === `${o.topic}/${o.partition}`),
    )
    return fail({
      expected,
      anomalies: lost,
      seen: `${count(lost.length, 'key')}: ${some(lost.map(describeAnomaly))}`,
      because: 'a new consumer would see an outdated value',
      cites: operations
        .slice(-CITES_MAX)
        .map(o => ({kind: 'operation', operation: o.number, note: `${o.key} ${o.value ?? 'removed'}`})),
    })
  },
})
