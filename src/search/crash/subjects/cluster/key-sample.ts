// A store without a log is read with one request for each key, so most checks read a sample of its keys.

import type {Operation} from '../../../../checks/evidence.ts'
import {isChange, isWrite} from '../../../../disk/power-loss/states/step.ts'
import {lostSteps} from '../../trace/state-losses.ts'
import {type CrashState, cutOf} from '../../trace/timeline.ts'

/** Raft loses ranges of writes, and mostly the latest. `lost`: those in the bytes that the crash has removed. */
const KEYS = {recent: 48, older: 24, lost: 24}
/** Without a crash, the recent ones reach back to the last snapshot of most programs. */
const RECENT_WITHOUT_CRASH = 256
/** An update that a crash has interrupted is looked for among so many changes before it. */
const LAST_CHANGES = 8

/** `idOf`: the id of a write in the trace. The sample is in the order of the writes. */
export function sampleOfWrites(
  sends: readonly Operation[],
  idOf: (send: Operation) => string,
  crash?: CrashState,
): Operation[] {
  const recent = crash ? KEYS.recent : RECENT_WITHOUT_CRASH
  const inLostBytes = new Set(crash && idsLostIn(crash))
  const lost = sends.filter(send => inLostBytes.has(idOf(send))).slice(-KEYS.lost)
  const inMovedFiles = new Set(crash && idsInMovedFiles(crash))
  const moved = sends.filter(send => inMovedFiles.has(idOf(send)))
  // The many attempts during an election must not take the places of acknowledged writes.
  const acknowledged = sends.filter(({result}) => result === 'ok')
  const older = acknowledged.slice(0, -recent)
  // With a power of two, the states of one diagnosis read the same keys.
  const stride = 2 ** Math.ceil(Math.log2(Math.max(1, older.length / KEYS.older)))
  const spread = older.filter((_, nth) => nth % stride === 0)
  const kept = new Set([...spread, ...acknowledged.slice(older.length), ...lost, ...moved, ...sends.slice(-recent)])
  return sends.filter(send => kept.has(send))
}

function idsLostIn(crash: CrashState): string[] {
  return lostSteps(crash).flatMap(({step: {operation}}) => (operation.data ? crash.timeline.idsIn(operation.data) : []))
}

/**
 * The values of the files that were renamed, replaced or deleted just before the crash, or whose renaming it has
 * undone.
 */
function idsInMovedFiles(crash: CrashState): string[] {
  const {timeline, node} = crash
  const steps = timeline.disk(node).steps.slice(0, cutOf(crash, node))
  const concerned = [...steps.filter(isChange).slice(-LAST_CHANGES), ...(crash.losses.get(node)?.keys() ?? [])]
  const moves = concerned.filter(({operation: {kind}}) => kind === 'rename' || kind === 'exchange' || kind === 'unlink')
  const files = new Set(moves.flatMap(({inode, replaced}) => [inode, replaced]))
  const writes = steps.filter(step => isWrite(step) && files.has(step.inode))
  return writes.flatMap(({operation: {data}}) => (data ? timeline.idsIn(data) : []))
}
