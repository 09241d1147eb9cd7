// The cause of a finding in words, and the fix that fits its file.
import {CAUSES, type Culprit, describeCause, emptiedBefore} from '../diagnosis/causes.ts'
import {PAGE_BYTES} from '../model/sparse-file.ts'
import {isWrite, type Step} from '../model/step.ts'
import type {CrashState} from '../trace/timeline.ts'
import {isBeforeFirstAcknowledgement} from './signature.ts'

const START_AGAIN = 'let the next start repeat a creation that did not finish'
const FAIL_REQUEST = 'fail the request, because the new names in that directory are not durable'
const OVERWRITE =
  'do not overwrite the only copy: write the data to a log or a second copy first, with a checksum, and fsync that'

export function explanationOf(state: CrashState, culprit: Culprit): {cause: string; advice: string} {
  const {cause, file, step} = culprit
  const usual = {cause: describeCause(culprit), advice: CAUSES[cause].advice}
  const isNewStore = isBeforeFirstAcknowledgement(state) && !state.timeline.origin
  const ofCreation = `${CAUSES['created-in-place'].advice}${isNewStore ? `; or ${START_AGAIN}` : ''}`
  if (cause === 'fsync-error-ignored' && step.operation.isDirectory) return {...usual, advice: FAIL_REQUEST}
  if (cause === 'created-in-place') return {...usual, advice: ofCreation}
  if (cause === 'not-atomic' && isNewStore)
    return {...usual, advice: `create the store under a temporary name and rename it, or ${START_AGAIN}`}
  if (cause !== 'incomplete-write' || !isWrite(step)) return usual
  if (fillsEmptyFile(state, step))
    return {
      cause: `recovery does not handle ${file} while its first contents are incomplete`,
      advice: ofCreation,
    }
  return overwritesData(state, step) ? {...usual, advice: OVERWRITE} : usual
}

/** True for a header or a whole file, and false for the first record of a log. */
function fillsEmptyFile({timeline, node}: CrashState, step: Step): boolean {
  const disk = timeline.disk(node)
  const emptied = emptiedBefore(disk, step)
  const hasRecords = ({operation: {data}}: Step): boolean => data !== undefined && timeline.idsIn(data).length > 0
  if (!emptied || hasRecords(step)) return false
  const acknowledged = timeline.acknowledgements().filter(({atMs}) => atMs > emptied.operation.endedMs)
  if (acknowledged.some(({atMs}) => atMs < step.operation.endedMs)) return false
  const end = step.operation.at + step.operation.length
  const later = disk.steps.slice(step.index + 1).filter(one => one.inode === step.inode && isWrite(one))
  // The same code appends to a log again, after an acknowledgement or a sync.
  const isRepeated = ({operation, index}: Step): boolean =>
    operation.at >= end &&
    operation.stack?.id === step.operation.stack?.id &&
    (index > step.durableAt || operation.endedMs > (acknowledged[0]?.atMs ?? Infinity))
  return !later.some(isRepeated)
}

/** A log that is preallocated overwrites only zeros. */
function overwritesData(
  {timeline, node}: CrashState,
  {index, inode, operation: {at, length}, sizeBefore}: Step,
): boolean {
  if (at + length > sizeBefore) return false
  const last = at + length - 1
  const page = timeline
    .disk(node)
    .imageAt(index)
    .file(inode)
    .page(Math.floor(last / PAGE_BYTES))
  const end = (last % PAGE_BYTES) + 1
  return page.subarray(Math.max(0, end - length), end).some(byte => byte !== 0)
}
