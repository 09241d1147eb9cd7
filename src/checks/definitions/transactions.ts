import {endOfLimit} from '../../base/cpu-waits.ts'
import {some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {anomaly, describeAnomaly} from '../anomalies/index.ts'
import {defineCheck, nothingToCheck} from '../check.ts'
import type {Operation} from '../evidence.ts'
import {LEFT_OPEN_MS, offsetsApartFromOutput, tornTransactions, transactionsIn} from '../transactions.ts'
import {fail, pass, unknown} from '../verdict.ts'

const CITES_MAX = 20

const partitionOf = ({partition, topic}: Operation): string => `${topic}/${partition}`

/** Reads with `read_committed` isolation. */
function committedReads(history: readonly Operation[]): Operation[] {
  return history.filter(o => o.do === 'read' && o.lastStable !== undefined && !o.uncommitted)
}

export const noUncommittedRead = defineCheck({
  name: 'no-uncommitted-read',
  title: 'records of open transactions are not visible',
  description: 'A `read_committed` consumer receives a record only after its commit was requested.',
  source: 'client history',
  needs: ['transactions'],
  evidence: ['history'],
  judge: ({history}, about) => {
    const expected = "a read_committed consumer receives a record only after its transaction's commit was requested"
    const sends = new Map(history.flatMap(o => (o.transaction && o.do === 'send' ? [[o.value, o] as const] : [])))
    let seen = 0
    const early: Array<{read: Operation; send: Operation}> = []
    for (const read of committedReads(history))
      for (const {value} of read.records ?? []) {
        const send = sends.get(value)
        if (!send) continue
        seen++
        const askedMs = send.commitAskedAtMs ?? Number.POSITIVE_INFINITY
        if ((read.endedAtMs ?? Number.POSITIVE_INFINITY) < askedMs) early.push({read, send})
      }
    if (early.length > 0) {
      const [{read, send}] = early
      const wasRequested = send.commitAskedAtMs !== undefined
      const facts = {process: read.process, value: send.value, group: partitionOf(send), wasRequested}
      const first = anomaly('uncommitted-read', {atMs: read.endedAtMs}, facts)
      return fail({
        expected,
        anomalies: [first],
        seen: `${count(early.length, 'time')}: ${describeAnomaly(first)}`,
        because: 'the transaction could still be aborted',
        cites: early.slice(0, CITES_MAX).flatMap(e => [
          {kind: 'operation', operation: e.send.number},
          {kind: 'operation', operation: e.read.number},
        ]),
      })
    }
    if (seen === 0)
      return nothingToCheck(
        {expected, seen: 'no transactional record was read', because: 'there was nothing to compare'},
        about,
      )
    return pass({expected, seen: `${count(seen, 'record')} read, each after its commit was requested`, occasions: seen})
  },
})

export const transactionsAtomic = defineCheck({
  name: 'transactions-atomic',
  title: 'transactions are atomic',
  description:
    'A committed transaction is read once and in order in all its partitions, an aborted one in none, and an indeterminate one in all or none. Its offsets are committed exactly if its output is.',
  source: 'client history',
  needs: ['transactions'],
  evidence: ['history'],
  judge: ({history, cpuWaits}, about) => {
    const expected =
      'the final read has a committed transaction once in each of its partitions, an aborted one in none, and an indeterminate one in all or none, together with its offsets'
    const topics = [...transactionsIn(history)]
    const all = topics.flatMap(([, {written}]) => written)
    const torn = [
      ...topics.flatMap(([, seen]) => tornTransactions(seen)),
      ...offsetsApartFromOutput({history, cpuWaits}, about.leaderWithinMs),
    ]
    const unread = unreadPartitions(history)
    if (all.length === 0)
      return nothingToCheck({expected, seen: 'no transaction', because: 'there was nothing to compare'}, about)
    if (unread.length > 0)
      return unknown({
        reason: 'unreadable',
        expected,
        seen: `not read to the end: ${some(unread)}`,
        because: 'unread records cannot be checked',
      })
    if (torn.length > 0) {
      const names = new Set(torn.slice(0, CITES_MAX).map(t => t.facts.transaction))
      const operations = history.filter(o => o.transaction !== undefined && names.has(o.transaction))
      return fail({
        expected,
        anomalies: torn,
        seen: `${count(torn.length, 'time')}: ${some(torn.map(describeAnomaly))}`,
        because: 'consumers see a partial or aborted transaction',
        cites: operations.map(o => ({kind: 'operation', operation: o.number, note: `${o.do} ${o.value ?? ''}`.trim()})),
      })
    }
    const ended = (outcome: string): number => all.filter(t => t.outcome === outcome).length
    const undecided = ended('unknown') + ended('open')
    return pass({
      expected,
      seen: `${ended('committed')} committed, ${ended('aborted')} aborted, ${undecided} indeterminate`,
      occasions: all.length,
    })
  },
})

export const noTransactionHangs = defineCheck({
  name: 'no-transaction-hangs',
  followsWait: true,
  title: 'no transaction stays open',
  description: 'After the last transaction, `read_committed` consumers reach the high watermark in time.',
  source: 'client history',
  needs: ['transactions'],
  evidence: ['history'],
  judge: ({history, cpuWaits = []}, about) => {
    const limitMs = LEFT_OPEN_MS + about.leaderWithinMs
    const expected = `read_committed consumers reach the high watermark within ${limitMs / 1_000} s of the last transaction`
    const partitions = finalReads(history)
    if (partitions.size === 0 && !history.some(o => o.transaction))
      return nothingToCheck({expected, seen: 'no transaction', because: 'there was nothing to compare'}, about)
    if (partitions.size === 0)
      return unknown({
        reason: 'unreadable',
        expected,
        seen: 'no partition was read to the end',
        because: 'unread records cannot be checked',
      })
    const stuck = [...partitions].flatMap(([partition, reads]) => {
      const [first, last] = [reads[0], reads[reads.length - 1]]
      if ((last.lastStable ?? 0) >= (last.highWatermark ?? 0)) return []
      const facts = {partition, stable: last.lastStable, end: last.highWatermark}
      const found = anomaly('hanging-transaction', {atMs: first.invokedAtMs}, facts)
      const toMs = last.endedAtMs ?? 0
      return [
        {
          last,
          found,
          forMs: toMs - first.invokedAtMs,
          isLate: toMs >= endOfLimit(cpuWaits, first.invokedAtMs, limitMs),
        },
      ]
    })
    const [one] = stuck
    const occasions = [...partitions.values()].filter(reads => (reads.at(-1)?.highWatermark ?? 0) > 0).length
    if (!one) return pass({expected, seen: `reached in ${count(partitions.size, 'partition')}`, occasions})
    const seen = some(stuck.map(s => describeAnomaly(s.found)))
    if (!stuck.some(s => s.isLate))
      return unknown({
        reason: 'not exercised',
        expected,
        seen,
        because: `the wait was too short: ${Math.round(one.forMs)} ms`,
      })
    return fail({
      expected,
      anomalies: stuck.map(s => s.found),
      because: 'a transaction is still open in a partition and blocks all later records',
      cites: stuck.map(s => ({kind: 'operation', operation: s.last.number, note: describeAnomaly(s.found)})),
    })
  },
})

/** The final reads of committed records, by partition. */
function finalReads(history: readonly Operation[]): Map<string, Operation[]> {
  const partitions = new Map<string, Operation[]>()
  for (const o of committedReads(history))
    if (o.final) partitions.set(partitionOf(o), [...(partitions.get(partitionOf(o)) ?? []), o])
  return partitions
}

/** Partitions that were written to in transactions, and whose committed records were not read to the end. */
function unreadPartitions(history: readonly Operation[]): string[] {
  const reads = finalReads(history)
  const written = new Set(history.flatMap(o => (o.transaction && o.do === 'send' ? [partitionOf(o)] : [])))
  return [...written].filter(partition => {
    const last = reads.get(partition)?.at(-1)
    return !last || (last.next ?? 0) < (last.highWatermark ?? Number.POSITIVE_INFINITY)
  })
}
