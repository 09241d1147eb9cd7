// Joins the records of a session's commands into one client history.
import type {LogAddress} from '../../base/contracts/log-client.ts'
import {groupName, type Offset} from '../../base/ids.ts'
import type {RecordedOperation} from '../../cluster/supervisor/session/load-record.ts'
import type {Recorder} from '../../workloads/recorder.ts'
import type {SessionClock} from './clock.ts'
import {beganMsOf} from './files.ts'
import {LoadReads} from './load-reads.ts'
import {type Produced, sendsOf} from './produced.ts'
import {RecordNames} from './record-names.ts'

/** What the loads and `produce` have written. */
export interface Written {
  names: RecordNames
  /** The partitions with acknowledged writes. `from` is the lowest offset of these. */
  logs: Array<LogAddress & {from: Offset}>
}

type Recorded<Do> = Extract<RecordedOperation, {do: Do}>

/**
 * Other clients may write to the same topics, so reads keep only the values of these operations. `isStore`: each load
 * has numbered its own values from 0, and they get common numbers here.
 */
export function replayHistory(
  history: Recorder,
  clock: SessionClock,
  {loads, produced}: {loads: readonly RecordedOperation[]; produced: Produced},
  {isStore}: {isStore: boolean},
): Written {
  const names = new RecordNames(loads, produced)
  const operations = [...loads, ...sendsOf(produced.writes)].sort((a, b) => beganMsOf(a) - beganMsOf(b))
  const reads = new LoadReads(names)
  const logs = new Map<string, Written['logs'][number] & {acknowledged: number}>()

  const send = (operation: Recorded<'send'>): void => {
    const {process, topic, partition, acks, idempotent, sent} = operation
    for (const [n, value] of operation.values.entries()) {
      const what = {process, do: 'send', topic, partition, value, acks, idempotent} as const
      const invoked = clock.at(beganMsOf(operation), () => history.invoke(what))
      if (sent.result !== 'ok') {
        clock.at(operation.endedMs, () => history.ended(invoked, sent.result, sent.error))
        continue
      }
      const log = logs.get(groupName(topic, partition)) ?? {topic, partition, from: Infinity, acknowledged: 0}
      const offset = isStore ? log.acknowledged : sent.offset + n
      logs.set(groupName(topic, partition), {
        ...log,
        from: Math.min(log.from, offset),
        acknowledged: log.acknowledged + 1,
      })
      clock.at(operation.endedMs, () => history.acknowledged(invoked, offset))
    }
  }

  const read = (operation: Recorded<'read'>): void => {
    const {process, topic, partition, isFinal} = operation
    for (const {from, next, records, reassigned} of reads.partsOf(operation)) {
      const what = {process, do: 'read', topic, partition, from, final: isFinal, reassigned} as const
      const invoked = clock.at(beganMsOf(operation), () => history.invoke(what))
      clock.at(operation.endedMs, () => history.read(invoked, records, isFinal ? next : undefined, {next}))
    }
  }

  for (const operation of operations)
    if (operation.do === 'send') send(operation)
    else read(operation)
  return {names, logs: [...logs.values()].map(({topic, partition, from}) => ({topic, partition, from}))}
}
