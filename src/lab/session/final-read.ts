// Reads back what the commands of a session have written.
import {type GroupName, groupName, type Offset} from '../../base/ids.ts'
import {after} from '../../workloads/after.ts'
import type {LogDriver} from '../../workloads/clients/driver.ts'
import {drain} from '../../workloads/drain.ts'
import type {Recorder} from '../../workloads/recorder.ts'
import {STALE_MS} from '../../workloads/set/in-store.ts'
import type {LabClients} from '../clients.ts'
import type {Compaction} from './compaction.ts'
import type {Written} from './history.ts'
import {NamedReads} from './named-reads.ts'
import {isNamed, type RecordNames} from './record-names.ts'

export interface FinalReadContext {
  clients: LabClients
  history: Recorder
  now(): number
  signal: AbortSignal
  withinMs: number
  /** When the last write and the last action had ended. */
  settledAtMs: number
  compaction: Compaction
}

/** Returns the partitions in which retention or compaction may have removed a record. It is entered as deleted. */
export async function readBack(context: FinalReadContext, {logs, names}: Written): Promise<GroupName[]> {
  const {clients, history, withinMs} = context
  clients.sets?.restore(history.operations.filter(operation => operation.do === 'send'))
  // Only the creation of a bucket tells whether its reads may be stale, so every store gets that time.
  if (clients.sets) await after(Math.max(0, context.settledAtMs + STALE_MS - context.now()), context.signal)
  const driver = clients.driver()
  const truncated: GroupName[] = []
  const read = async (log: Written['logs'][number]): Promise<void> => {
    const {topic, partition} = log
    const reads = new NamedReads(names, history, log)
    await drain({...clients, ...context, clients: reads.over(driver)}, log, {withinMs, keeps: isNamed})
    if (context.signal.aborted) return
    // Retention may advance the start during the read.
    const offset = Math.max(await logStartOf(driver, log), endOfRemovable(context, names, log, reads))
    if (offset <= log.from) return
    const deletion = history.invoke({process: 'unknown', do: 'delete', topic, partition, offset})
    history.ended(deletion, 'info', 'earlier records may have been deleted')
    truncated.push(groupName(topic, partition))
  }
  await Promise.all(logs.map(read))
  // A client whose node does not respond may take long to close.
  driver.closeAll().catch(() => undefined)
  return truncated
}

/**
 * The offset after the last missing record of `produce` that a broker may remove. Compaction may have found a later
 * value or a tombstone that the session does not know. Only kafkajs tells where a log starts, so with other clients,
 * retention looks like a gap before the first record. In a partition of a load, that gap is a loss.
 */
function endOfRemovable(
  {clients, compaction}: FinalReadContext,
  names: RecordNames,
  {topic, partition}: Written['logs'][number],
  reads: NamedReads,
): Offset {
  const hidesRetention = !clients.kafkajs && !names.hasLoadIn(groupName(topic, partition))
  const isRemovable = (offset: Offset): boolean =>
    compaction.has(topic) || (hidesRetention && offset < reads.firstOffset)
  return reads.gaps.filter(isRemovable).reduce((end, offset) => Math.max(end, offset + 1), 0)
}

/** The final read reports a partition that cannot be read. */
async function logStartOf(driver: LogDriver, {topic, partition}: Written['logs'][number]): Promise<number> {
  try {
    return await (await driver.reader(`start-${partition}`)).logStart(topic, partition)
  } catch {
    return 0
  }
}
