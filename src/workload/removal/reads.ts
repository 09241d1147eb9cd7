import type {Process} from '../calls/definition.ts'
import type {RemovalClient} from './client.ts'
import {READS_TO_CONFIRM, type Read, type TopicChecker} from './topic-checker.ts'
import type {Context} from './topics.ts'

const READ_EVERY_MS = 150
/** Anomalies that keep changing must not hold up the workload. */
const READS_MAX = 3 * READS_TO_CONFIRM

/** Reads until each anomaly has gone or is confirmed, or a read fails. Returns the last read. */
export function readUntilSettled(
  context: Context,
  checker: TopicChecker,
  reader: Process<RemovalClient>,
  f: Read['f'],
): Promise<Read> {
  return repeat(context, checker, () => reader.call(f, requestOf(checker)))
}

/** Appends one more record. A replica that has it has applied every acknowledged removal, and is read. */
export async function finalRead(context: Context, checker: TopicChecker): Promise<void> {
  const {topic, log} = checker
  const name = `final reader of ${topic}`
  const record = {topic, key: 'final', value: 'final', bytes: 'final'.length, timestamp: Date.now()}
  const known = context.calls.length
  const {result} = await context.process(name).retry('append', record)
  for (const call of context.calls.slice(known)) if (call.request.topic === topic) checker.apply(call)
  if (result !== 'ok') return

  const readLeader = async (reader: Process<RemovalClient>): Promise<boolean> => {
    const read = () => reader.retry('read', requestOf(checker), ({end}) => end >= log.end)
    return !checker.isBehind(await repeat(context, checker, read))
  }
  // A node may be down or cut off, so these reads need not succeed.
  const readReplica = (reader: Process<RemovalClient>): Promise<Read> => {
    const read = () => reader.call('readReplica', requestOf(checker))
    return repeat(context, checker, read, (last, reads) => checker.isBehind(last) && reads < READS_TO_CONFIRM)
  }
  if (!(await readLeader(context.process(name)))) return
  for (const node of context.brokers()) if ((await readReplica(context.process(name, {node}))).unsupported) break
  for await (const node of context.eachLeader({topic, partition: 0}))
    if (!(await readLeader(context.process(name, {node})))) return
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
