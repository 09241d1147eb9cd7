import {timeoutClock} from '../../base/io/node/timeout-clock.ts'
import type {Process} from '../calls/definition.ts'
import type {RemovalClient} from './client.ts'
import {READS_TO_CONFIRM, type Read, type TopicChecker} from './topic-checker.ts'
import type {Context} from './topics.ts'

const READ_EVERY_MS = 150
/** Anomalies that keep changing must not hold up the workload. */
const READS_MAX = 3 * READS_TO_CONFIRM
/** In failover timeouts: how long a replica may make no progress. */
const CATCH_UP_FAILOVERS = 2

/** Reads until each anomaly has gone or is confirmed, or a read fails. Returns the last read. */
export function readUntilSettled(
  context: Context,
  checker: TopicChecker,
  reader: Process<RemovalClient>,
  f: Read['f'],
): Promise<Read> {
  return repeat(context, checker, () => reader.call(f, requestOf(checker)))
}

/**
 * Reads every replica. If the replicas differ in a removal whose outcome is unknown, another record is appended, and
 * they are read again.
 */
export async function finalRead(context: Context, checker: TopicChecker): Promise<void> {
  const reads = await appendAndRead(context, checker)
  if (reads.some(read => checker.mayLagBehindRemoval(read))) await appendAndRead(context, checker)
}

/**
 * Appends one more record, and reads each replica once that replica has the record, because it has then applied every
 * earlier removal. Returns the last read of each replica, or an empty list if reading again would not help.
 */
async function appendAndRead(context: Context, checker: TopicChecker): Promise<Read[]> {
  const {topic, log} = checker
  const name = `final reader of ${topic}`
  const record = {topic, key: 'final', value: 'final', bytes: 'final'.length, timestamp: Date.now()}
  const known = context.calls.length
  const {result} = await context.process(name).retry('append', record)
  for (const call of context.calls.slice(known)) if (call.request.topic === topic) checker.apply(call)
  if (result !== 'ok') return []

  const reads: Read[] = []
  const readLeader = async (reader: Process<RemovalClient>): Promise<boolean> => {
    const last = await repeat(context, checker, () =>
      reader.retry('read', requestOf(checker), ({end}) => end >= log.end),
    )
    reads.push(last)
    return !checker.isBehind(last)
  }
  if (!(await readLeader(context.process(name)))) return []
  let isOverdue = false
  for (const node of context.brokers()) {
    const last = await readReplica(context, checker, context.process(name, {node}))
    reads.push(last)
    isOverdue ||= 'isOverdue' in last.request && checker.lacksLastRecord(last)
    if (last.unsupported) break
  }
  for await (const node of context.eachLeader({topic, partition: 0}))
    if (!(await readLeader(context.process(name, {node})))) return []
  return isOverdue ? [] : reads
}

/** A node may be down or cut off, so these reads need not succeed. On a healed cluster, a replica has to catch up. */
async function readReplica(context: Context, checker: TopicChecker, reader: Process<RemovalClient>): Promise<Read> {
  const {failoverTimeoutMs, isHealed, now, pause, signal} = context
  const read = (): Promise<Read> => reader.call('readReplica', requestOf(checker))
  let last = await repeat(context, checker, read, (one, reads) => checker.isBehind(one) && reads < READS_TO_CONFIRM)
  for (let [end, sinceMs] = [0, now()]; last.value && checker.lacksLastRecord(last); ) {
    if (last.value.end > end) [end, sinceMs] = [last.value.end, now()]
    await pause(READ_EVERY_MS)
    if (!isHealed() || signal.aborted) break
    if (timeoutClock.leftOf(CATCH_UP_FAILOVERS * failoverTimeoutMs, sinceMs) <= 0) {
      last = await reader.call('readReplica', {...requestOf(checker), isOverdue: true})
      checker.apply(last)
      if (checker.lacksLastRecord(last)) break
    }
    last = await repeat(context, checker, read)
  }
  return last
}

async function repeat(
  {signal, pause}: Context,
  checker: TopicChecker,
  read: () => Promise<Read>,
  isTooEarly: (last: Read, reads: number) => boolean = () => false,
): Promise<Read> {
  for (let reads = 1; ; reads++) {
    const last = await read()
    checker.apply(last)
    if (last.result !== 'ok' || reads === READS_MAX || signal.aborted) return last
    const isStale = last.f === 'read' && checker.isBehind(last)
    if (isStale || !(checker.isInDoubt(last) || isTooEarly(last, reads))) return last
    await pause(READ_EVERY_MS)
  }
}

function requestOf({topic}: TopicChecker): Read['request'] {
  return {topic, timestamp: Date.now()}
}
