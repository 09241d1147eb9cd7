import type {Offset} from '../../base/ids.ts'
import {after} from './after.ts'
import {classifyFailure} from './classify.ts'
import type {HistoryFile} from './history-file.ts'
import type {KafkaClients, PartitionReader} from './kafkajs.ts'

const AGAIN_MS = 30
const WAIT_MS = 50

/**
 * Reads a partition from `from`, or from where its log begins, to its high watermark. `committed`: as a reader of
 * committed records, which gets there when every transaction has ended. `table`: not every offset has a record there,
 * and keys are kept.
 */
export async function drain(
  world: {history: HistoryFile; clients: KafkaClients; now(): number; signal: AbortSignal},
  {topic, partition, from: first}: {topic: string; partition: number; from: Offset},
  {withinMs, committed, table}: {withinMs: number; committed?: true; table?: true},
): Promise<void> {
  const {history, clients, now, signal} = world
  const untilMs = now() + withinMs
  let reader: PartitionReader | undefined
  let from: number | undefined
  // The node that it asked first may be one that the others refuse, and knows nothing: the next one draws anew.
  const another = async (): Promise<void> => {
    if (reader) await clients.drop(reader)
    reader = undefined
    await after(AGAIN_MS)
  }
  while (now() < untilMs && !signal.aborted) {
    try {
      reader ??= await clients.reader(`final-${partition}`)
      from ??= Math.max(first, await reader.logStart(topic, partition))
    } catch {
      await another()
      continue
    }
    const what = {process: `final-${partition}`, topic, partition, from, final: true, ...(table && {table})} as const
    const operation = history.invoke({...what, do: 'read'})
    try {
      const answer = await reader.fetch(topic, partition, from, WAIT_MS, committed)
      const {records, highWatermark, next, lastStable} = answer
      history.read(
        operation,
        table ? records : records.map(({offset, value}) => ({offset, value})),
        highWatermark,
        committed ? {next, lastStable} : table && {next},
      )
      from = next
      if (from >= highWatermark) return
    } catch (thrown) {
      history.ended(operation, 'info', classifyFailure(thrown).error)
      await another()
    }
  }
}
