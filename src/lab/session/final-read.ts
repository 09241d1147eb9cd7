// Reads back what the loads of a session have written.
import {type GroupName, groupName} from '../../base/ids.ts'
import {after} from '../../workloads/after.ts'
import type {LogDriver} from '../../workloads/clients/driver.ts'
import {drain} from '../../workloads/drain.ts'
import type {Recorder} from '../../workloads/recorder.ts'
import {STALE_MS} from '../../workloads/set/in-store.ts'
import type {LabClients} from '../clients.ts'
import type {Written} from './history.ts'

export interface FinalReadContext {
  clients: LabClients
  history: Recorder
  now(): number
  signal: AbortSignal
  withinMs: number
  /** When the last write and the last action had ended. */
  settledAtMs: number
}

/** Returns the partitions that begin after an acknowledged record. Those records are entered as deleted. */
export async function readBack(context: FinalReadContext, {logs, values}: Written): Promise<GroupName[]> {
  const {clients, history, withinMs} = context
  clients.sets?.restore(history.operations.filter(operation => operation.do === 'send'))
  // Only the creation of a bucket tells whether its reads may be stale, so every store gets that time.
  if (clients.sets) await after(Math.max(0, context.settledAtMs + STALE_MS - context.now()), context.signal)
  const driver = clients.driver()
  const truncated: GroupName[] = []
  const read = async (log: Written['logs'][number]): Promise<void> => {
    const {topic, partition} = log
    const logStart = await logStartOf(driver, log)
    if (logStart > log.from) {
      const deletion = history.invoke({process: 'unknown', do: 'delete', topic, partition, offset: logStart})
      history.ended(deletion, 'info', 'the log begins here')
      truncated.push(groupName(topic, partition))
    }
    const keeps = (value: string): boolean => values.has(value)
    await drain({...clients, ...context, clients: driver}, log, {withinMs, keeps})
  }
  await Promise.all(logs.map(read))
  // A client whose node does not respond may take long to close.
  driver.closeAll().catch(() => undefined)
  return truncated
}

/** The final read reports a partition that cannot be read. */
async function logStartOf(driver: LogDriver, {topic, partition}: Written['logs'][number]): Promise<number> {
  try {
    return await (await driver.reader(`start-${partition}`)).logStart(topic, partition)
  } catch {
    return 0
  }
}
