// Finds out whether a loss explains a history that is not linearizable. A fault that loses writes sets the key back to
// an earlier value, once. Before and after it, the key has to be linearizable.
import type {RegisterOperation, Value} from '../../checks/linearizability.ts'
import type {LostWrite} from '../../checks/promise/lost-write.ts'
import type {Period} from '../../checks/promise/timeline.ts'
import type {FaultEffects} from '../calls/definition.ts'
import type {KeyOperation} from './key-history.ts'

const INITIAL: RegisterOperation = {startMs: -Infinity, endMs: -Infinity, writes: null}

/** An operation for each fault that can have undone some of these, and the writes that they can have undone. */
export function rollbacksOf(
  operations: readonly KeyOperation[],
  faults: FaultEffects,
): {rollbacks: RegisterOperation[]; lost: LostWrite[]} {
  const missedBy = {endedAtMs: Math.max(...operations.map(({call}) => call.endedAtMs))}
  const completed = operations.filter(({call}) => call.result === 'ok')
  const acknowledged = new Set([undefined, ...completed.map(({writes}) => writes)])
  // A read shows that a write with an unknown outcome was committed.
  const committed = completed
    .filter(({reads, writes}) => writes !== undefined || !acknowledged.has(reads))
    .map(operation => {
      const loss: LostWrite = {topic: operation.call.request.bucket, write: operation.call, missedBy}
      return {operation, loss, periods: faults.lossPeriods(loss)}
    })
  const rollbackIn = ({fromMs, toMs}: Period): RegisterOperation => {
    const durable = committed.filter(
      ({operation, periods}) => operation.endMs < fromMs && !periods.some(period => period.fromMs <= fromMs),
    )
    const isOverwritten = ({endMs, writes}: RegisterOperation): boolean =>
      durable.some(
        ({operation}) => (endMs === -Infinity || operation.startMs > endMs) && valueAfter(operation) !== writes,
      )
    const restorable = [INITIAL, ...operations].filter(write => write.startMs <= toMs && !isOverwritten(write))
    const restores = restorable.map(({writes}) => writes).filter(value => value !== undefined)
    return {startMs: fromMs, endMs: toMs, restores}
  }
  const distinct = new Map(committed.flatMap(({periods}) => periods).map(period => [period.fromMs, period]))
  return {
    rollbacks: [...distinct.values()].map(rollbackIn),
    lost: committed.flatMap(({loss, periods}) => (periods.length > 0 ? loss : [])),
  }
}

function valueAfter({reads, writes}: RegisterOperation): Value | undefined {
  return writes === undefined ? reads : writes
}
