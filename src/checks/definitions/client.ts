import {type Terms, termsWithoutLog} from '../../base/contracts/terms.ts'
import {some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {describeAnomaly} from '../anomalies/index.ts'
import {type Check, defineCheck, nothingToCheck} from '../check.ts'
import type {About, Cite, DiskReading, Evidence, Operation} from '../evidence.ts'
import {asKnownAnomaly, numbered} from '../history/as-known.ts'
import {type Anomaly, type HistoryReading, readHistory} from '../history.ts'
import {assess, lostRecords, permittedLoss, reasonsOf, type Tally} from '../promise/assess.ts'
import {fail, type Judgement, pass, unknown, type VerdictLine} from '../verdict.ts'
import {inRun, placeWords} from '../words.ts'

/** A check that fails on some kinds of anomaly in the client history. */
interface Rule<Name extends string = string> extends Pick<Check<Name>, 'name' | 'title' | 'description'> {
  needs?: Check['needs']
  expected: string
  kinds: ReadonlyArray<Anomaly['kind']>
  /** Further anomalies that count if the engine promises linearizable reads. */
  ifLinearizable?: ReadonlyArray<Anomaly['kind']>
  /** The kind of data loss that its anomalies indicate, if any. */
  loses?: 'records' | 'offsets'
  /** It can only be decided after everything was read to the end. */
  afterDrain: boolean
  /** Returns why required operations are missing from the history, which makes the result unknown. */
  unseen?(h: HistoryReading): string | undefined
  because: string
  summary(h: HistoryReading): string
  occasions(h: HistoryReading): number
  /** Other words for a key-value store or a queue. A failure is reported there even if the rule needs offsets. */
  withoutLog?(terms: Terms): Pick<Rule, 'title' | 'expected'> & Partial<Pick<Rule, 'because' | 'summary'>>
}

function rule<const Name extends string>(r: Rule<Name>): Check<Name> {
  const {name, title, description, needs = []} = r
  const header = {name, title, description, needs}
  const worded = (terms: Terms | undefined): Rule => ({...r, ...(terms && r.withoutLog?.(terms))})
  return defineCheck({
    ...header,
    titleWithoutLog: terms => worded(terms).title,
    source: 'client history',
    evidence: ['history'],
    judge: (e, about) => judge(worded(termsWithoutLog(about.lacks)), e, about),
  })
}

function judge(r: Rule, evidence: Evidence, about: About): Judgement {
  const {expected} = r
  const reading = readHistory(evidence.history)
  // Without a log, the end that a read reports is chronik's own, and says nothing about the engine.
  const isLinearizable = about.engine.rules.linearizableReads && !termsWithoutLog(about.lacks)
  const kinds = isLinearizable ? [...r.kinds, ...(r.ifLinearizable ?? [])] : r.kinds
  const {violation, undecided, documented, 'permitted loss': permitted} = assess(evidence, about, kinds)
  const isAffected = violation.count + undecided.count + permitted.count > 0
  const loss = r.loses === 'records' && isAffected ? lostRecords(evidence, about) : undefined
  if (violation.count > 0) return {...broken(r, violation, evidence, about), loss}
  if (undecided.count > 0)
    return {
      ...broken(r, undecided, evidence, about),
      result: 'unknown',
      reason: 'undecided',
      because: reasonsOf(undecided),
      loss,
    }
  const missing = judgeMissingEvidence(r, reading, evidence.history, about)
  if (missing) return {...missing, loss}
  if (permitted.count > 0) {
    const why = reasonsOf(permitted)
    const lost = r.loses === 'offsets' ? permittedLoss('committed offsets', why) : loss
    const because = lost?.summary ?? `follows from a permitted loss (${why})`
    return {...broken(r, permitted, evidence, about), result: 'not applicable', because, loss: lost}
  }
  const stale = `; ${count(documented.count, 'stale response')}, permitted: ${reasonsOf(documented)}`
  return pass({
    expected,
    seen: `${r.summary(reading)}${documented.count > 0 ? stale : ''}`,
    occasions: r.occasions(reading),
  })
}

function judgeMissingEvidence(
  r: Rule,
  reading: HistoryReading,
  history: readonly Operation[],
  about: About,
): Judgement | undefined {
  const {expected} = r
  const {acknowledged, lost, readBack, undrained} = reading
  if (acknowledged === 0) {
    const wasLoaded = history.some(o => o.do === 'send')
    const because = wasLoaded ? 'no write had a durability guarantee' : 'no workload ran'
    return nothingToCheck({expected, seen: 'no write was acknowledged', because}, about)
  }
  if (r.afterDrain && (undrained.length > 0 || readBack + lost === 0)) {
    const terms = termsWithoutLog(about.lacks)
    const unread = terms ? `not every ${terms.item} was read back` : `not read to the end: ${some(undrained)}`
    const seen = undrained.length > 0 ? unread : 'nothing was read back'
    return unknown({
      reason: 'unreadable',
      expected,
      seen,
      because: `unread ${terms?.item ?? 'record'}s cannot be checked`,
    })
  }
  const seen = r.unseen?.(reading)
  if (seen === undefined) return undefined
  return nothingToCheck({expected, seen, because: 'the required operations were not observed'}, about)
}

function broken(r: Rule, {count: times, examples: found}: Tally, {disks, history}: Evidence, about: About): Judgement {
  const first = found[0]
  const anomalies = found.map(one => asKnownAnomaly(one, history, about.lacks))
  const texts = anomalies.slice(0, 4).map(describeAnomaly)
  return fail({
    expected: r.expected,
    anomalies,
    seen: `${count(times, 'time')}: ${some(texts)}${times > 4 ? ' …' : ''}`,
    because: r.because,
    lines: [
      {label: 'client', text: texts[0]},
      // The disks of a store or a queue are not searched for values.
      ...(termsWithoutLog(about.lacks) ? [] : onDisks(found, disks)),
      {
        label: 'see',
        text: `RUN/history.jsonl, operation ${some(first.operations.map(String), 4)}`,
      },
    ],
    cites: [
      ...found
        .slice(0, 20)
        .flatMap(a => a.operations)
        .map((operation): Cite => ({kind: 'operation', operation, note: noteOf(history, operation)})),
      ...placesOf(found, disks),
    ],
  })
}

function noteOf(history: readonly Operation[], number: number): string | undefined {
  const o = numbered(history, number)
  return o ? `${o.process} ${o.do} ${o.value ?? ''} ${o.result}`.replace(/\s+/g, ' ') : undefined
}

/** The location of the first missing record on each node. A record that clients cannot read may still be on a disk. */
function onDisks(found: readonly Anomaly[], disks: readonly DiskReading[]): VerdictLine[] {
  const value = found.find(a => a.value !== undefined)?.value
  const newest = [...new Map(disks.map(d => [d.node, d])).values()]
  if (value === undefined || newest.length === 0) return []
  return newest
    .sort((a, b) => a.node - b.node)
    .map(d => {
      const at = d.records.filter(r => r.value === value)
      return {
        label: `n${d.node}`,
        text:
          at.length === 0
            ? d.undecoded
              ? 'not among the records that could be decoded'
              : 'not on its disk'
            : at.map(r => `on its disk: ${r.group} offset ${r.offset}, ${placeWords(r)}`).join(', '),
      }
    })
}

function placesOf(found: readonly Anomaly[], disks: readonly DiskReading[]): Cite[] {
  const values = new Set(found.flatMap(a => a.value ?? []))
  return disks.flatMap(d =>
    d.records
      .filter(r => values.has(r.value))
      .slice(0, 20)
      .map(
        (r): Cite => ({
          kind: 'place',
          node: d.node,
          file: inRun(d.dir, r.file),
          at: r.at,
          bytes: r.bytes,
          note: r.value,
        }),
      ),
  )
}

export const noLostWrite = rule({
  name: 'no-lost-write',
  title: 'no acknowledged record is lost',
  description: 'No acknowledged record is lost, whatever its `acks`, and no log starts later than requested.',
  expected: 'the final read contains every acknowledged record that was not deleted',
  kinds: ['lost-write', 'unseen', 'deleted-too-much'],
  loses: 'records',
  afterDrain: true,
  because: 'this write was acknowledged',
  summary: h => `${h.acknowledged} acknowledged, ${h.readBack} read back`,
  occasions: h => h.compared.writes,
  withoutLog: ({item}) => ({
    title: `no acknowledged ${item} is lost`,
    expected: `the final read contains every acknowledged ${item}`,
  }),
})

export const allReadBack = rule({
  name: 'all-read-back',
  title: 'the final read returns every acknowledged record',
  description: 'The final read contains every acknowledged record.',
  expected: 'a read from the first record to the last returns every acknowledged record',
  kinds: ['lost-write', 'unseen'],
  loses: 'records',
  afterDrain: true,
  because: 'an acknowledged record is missing from the final read',
  summary: h => `${h.acknowledged} acknowledged, ${h.readBack} read back (${h.undecided} more indeterminate)`,
  occasions: h => h.compared.writes,
  withoutLog: ({item, container}) => ({
    title: `the final read returns every acknowledged ${item}`,
    expected: `a read of the whole ${container} returns every acknowledged ${item}`,
    because: `an acknowledged ${item} is missing from the final read`,
  }),
})

export const oneRecordPerOffset = rule({
  name: 'one-record-per-offset',
  title: 'no offset is read with two different records',
  needs: ['offsets'],
  description: 'No offset is observed with two values.',
  expected: 'no offset of a partition is observed with two different values',
  kinds: ['inconsistent-offsets'],
  afterDrain: false,
  because: 'clients were served divergent logs',
  summary: h => `${h.acknowledged} acknowledged, no conflicting offsets`,
  occasions: h => h.compared.offsetsSeenAgain,
  withoutLog: () => ({
    title: 'a key that is written once has one value',
    expected: 'every read of such a key returns the value that was written, or nothing',
    because: 'a client was served a wrong value',
  }),
})

export const noDuplicate = rule({
  name: 'no-duplicate',
  title: 'no record is duplicated',
  needs: ['offsets'],
  description: "No value appears at two offsets, and no idempotent producer's next batch is rejected as out of order.",
  expected:
    'each value appears at one offset (for idempotent producers, and others that never retry); retries are deduplicated',
  kinds: ['duplicate', 'retry-refused'],
  afterDrain: true,
  unseen: h => (h.sentTwice.length > 0 ? `sent twice by the clients themselves: ${some(h.sentTwice)}` : undefined),
  because: "the broker did not recognise a producer's retry",
  summary: h => `${h.readBack} read back, once each`,
  occasions: h => h.compared.valuesRead,
  withoutLog: () => ({
    title: 'no value is stored under two keys',
    expected: 'each value is read only under the key that it was written to',
    because: 'a client was served the value of another key',
  }),
})

export const orderKept = rule({
  name: 'order-kept',
  title: 'records are stored and read in the order they were sent',
  needs: ['offsets'],
  description: "Each client's writes and reads stay in order.",
  expected: "a producer's later sends get higher offsets, and consumers read in offset order",
  kinds: ['nonmonotonic-send', 'nonmonotonic-poll', 'int-nonmonotonic-poll'],
  afterDrain: true,
  because: "the log order differs from the client's order",
  summary: h => `${h.acknowledged} sends and their reads in order`,
  occasions: h => h.compared.sendPairs + h.compared.readPairs,
})

export const nothingSkipped = rule({
  name: 'nothing-skipped',
  title: 'no consumer skips a record',
  needs: ['offsets'],
  description: 'No consumer skips a record.',
  expected: 'no record exists between two records that a consumer read consecutively',
  kinds: ['poll-skip', 'int-poll-skip'],
  afterDrain: true,
  because: 'a consumer skipped existing records',
  summary: h => `${h.readBack} read back, none skipped`,
  occasions: h => h.compared.readPairs,
  withoutLog: ({item}) => ({
    title: `no read misses a stored ${item}`,
    expected: `a read returns each ${item} that was written before it`,
    because: `the ${item} was lost, or the read was stale`,
  }),
})

export const nothingVanished = rule({
  name: 'nothing-vanished',
  title: 'records that were read do not disappear',
  needs: ['repeatable-reads'],
  description: 'A record that was read does not disappear.',
  expected: 'every record that a consumer read is at the same offset in the final read',
  kinds: ['vanished'],
  loses: 'records',
  afterDrain: true,
  because: 'the record was served above the high watermark, or was lost',
  summary: () => 'the final read contains every record read earlier',
  occasions: h => h.compared.earlierReads,
  withoutLog: ({item}) => ({
    title: `${item}s that were read do not disappear`,
    expected: `the final read contains every ${item} that was read earlier`,
    because: `the ${item} was served before it was committed, or was lost`,
    summary: () => `the final read contains every ${item} read earlier`,
  }),
})

export const noAbortedRead = rule({
  name: 'no-aborted-read',
  title: 'no rejected or unsent record is read',
  description: 'No rejected, aborted or unsent record is read.',
  expected: 'every value read comes from a send that did not definitely fail',
  kinds: ['aborted-read', 'phantom-read'],
  afterDrain: false,
  because: 'the broker stored a record that it had rejected',
  summary: h => `${h.readBack} read back, all of them sent; ${h.failed} sends were rejected`,
  occasions: h => h.compared.valuesRead,
  withoutLog: ({item, container}) => ({
    title: `no rejected or unwritten ${item} is read`,
    expected: `every ${item} that is read comes from a write that did not definitely fail`,
    because: `the ${container} returned a ${item} that it had not accepted`,
    summary: h => `${h.readBack} read back, all of them written; ${h.failed} writes were rejected`,
  }),
})

export const realTimeOrder = rule({
  name: 'real-time-order',
  title: 'operations respect real-time order',
  needs: ['offsets'],
  description:
    'A record sent after another was acknowledged follows it. The high watermark never decreases, bounds every response, and finally covers all acknowledged records. Deleted records stay deleted.',
  expected:
    'a record sent after another was acknowledged gets a higher offset; the high watermark never decreases; no record above it is served; the log end offset is above every acknowledged record',
  kinds: [
    'realtime-order',
    'stale-high-watermark',
    'read-above-high-watermark',
    'stale-end',
    'high-watermark-regress',
    'deleted-read',
  ],
  ifLinearizable: ['stale-read'],
  afterDrain: true,
  because: 'a node served stale state',
  summary: h =>
    h.lag.answers === 0
      ? 'no stale responses'
      : `in order; ${count(h.lag.answers, 'response')} to a consumer missed up to ${count(h.lag.records, 'record')}, acknowledged ${h.lag.ms.toFixed(1)} ms earlier (allowed: the engine does not promise linearizable reads)`,
  occasions: h => h.compared.inRealTime,
})

export const groupOffsetsKept = rule({
  name: 'group-offsets-kept',
  title: 'committed group offsets are not rolled back',
  description: "A group's offset is never older than its last commit.",
  needs: ['groups'],
  expected:
    'each OffsetFetch returns the last committed offset or one in flight, and never an offset beyond the log end',
  kinds: ['group-offset-regress', 'stale-group-offset', 'offset-beyond-log'],
  loses: 'offsets',
  afterDrain: false,
  unseen: h => (h.questions.groupOffsets === 0 ? 'no group offset was fetched' : undefined),
  because: 'the group would reprocess or skip records',
  summary: h =>
    `${h.questions.groupOffsets} responses, ${h.counts['stale-group-offset'] ? 'the last one' : 'each'} the last commit`,
  occasions: h => h.questions.groupOffsets,
})
