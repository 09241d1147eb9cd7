// The cause of a finding in words, and the fix that fits its file.

import {PAGE_BYTES} from '../../../disk/power-loss/states/sparse-file.ts'
import {isChange, isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {describeOperation, siteOf} from '../../../disk/tracer/sites.ts'
import {CAUSES, type Culprit, describeCause, emptiedBefore} from '../diagnosis/causes.ts'
import {type CrashState, firstCrashOf} from '../trace/timeline.ts'
import {isBeforeFirstAcknowledgement} from './signature.ts'

const START_AGAIN = 'let the next start repeat a creation that did not finish'
const FAIL_REQUEST = 'fail the request, because the new names in that directory are not durable'
const OVERWRITE =
  'do not overwrite the only copy: write the data to a log or a second copy first, with a checksum, and fsync that'
const REPLACE = CAUSES['rewritten-in-place'].advice
/** A program may overwrite a whole file with up to this many write calls. */
const REWRITE_STEPS_MAX = 200

export interface Explanation {
  cause: string
  advice: string
  /** A key that is equal for two explanations if the same kind of change fixes both. */
  remedy: string
}

/** Causes that one change removes, if they concern the same file. */
const REMEDIES: Partial<Record<Culprit['cause'], string>> = {
  'created-in-place': 'replace the file',
  'rewritten-in-place': 'replace the file',
  'acknowledged-before-write': 'not-synced',
}

export function explanationOf(state: CrashState, culprit: Culprit): Explanation {
  const usual = {
    cause: describeCause(culprit),
    advice: CAUSES[culprit.cause].advice,
    remedy: REMEDIES[culprit.cause] ?? culprit.cause,
  }
  return {...usual, ...(ofRewrite(state, culprit) ?? ofError(state, culprit) ?? ofOtherCause(state, culprit))}
}

/** No recovery can repair a file that is half old and half new, whichever fault has interrupted its writer. */
function ofRewrite(state: CrashState, {cause, file, step, inHandler}: Culprit): Explanation | undefined {
  const isInterrupted = cause === 'not-atomic' || cause === 'incomplete-write' || cause === 'error-ignored'
  if (!isInterrupted || inHandler || !rewritesFile(state, step)) return undefined
  return {cause: `${file} is overwritten in place`, advice: REPLACE, remedy: 'replace the file'}
}

function ofError(state: CrashState, {cause, file, step, inHandler}: Culprit): Partial<Explanation> | undefined {
  if (cause === 'fsync-error-ignored' && step.operation.isDirectory) return {advice: FAIL_REQUEST}
  if (cause !== 'error-ignored') return undefined
  const {call} = siteOf(step.operation)
  if (inHandler)
    return {
      cause: `after a failed ${call} of ${file}, the error handler's ${describeOperation(inHandler.operation, {brief: true})} destroys what recovery needs`,
      advice: 'let the error handler remove only what the failed update has created',
      remedy: `keep ${inHandler.site}`,
    }
  const request = state.timeline.requestsBy?.(state.atMs).find(({endedMs}) => endedMs >= step.operation.endedMs)
  if (!request?.response?.startsWith('error')) return undefined
  return {
    cause: `the program reports a failed ${call} of ${file}, but does not undo the request's earlier changes`,
    advice: 'undo them on the disk and in memory, or refuse further writes until the store is reopened',
  }
}

function ofOtherCause(state: CrashState, {cause, file, step}: Culprit): Partial<Explanation> | undefined {
  const {timeline, node} = state
  const isNewStore = isBeforeFirstAcknowledgement(state) && !timeline.origin
  const ofCreation = `${REPLACE}${isNewStore ? `; or ${START_AGAIN}` : ''}`
  if (cause === 'created-in-place') return {advice: ofCreation}
  if (cause === 'not-atomic' && isNewStore)
    return {advice: `create the store under a temporary name and rename it, or ${START_AGAIN}`}
  const isWrittenBack = timeline.disk(node).writebacks.some(({inode}) => inode === step.inode)
  if ((cause === 'not-synced' || cause === 'renamed-before-fsync') && isWrittenBack)
    return {advice: `${CAUSES[cause].advice}; the program's sync_file_range makes nothing durable`}
  const isInClose = timeline.phases.some(({isClosing, fromMs}) => isClosing && fromMs <= step.operation.endedMs)
  if (cause === 'acknowledged-before-write' && isInClose && firstCrashOf(state))
    return {
      cause: 'after the first crash, acknowledged writes survive only if the store is closed cleanly',
      advice: 'let recovery remove what the first crash has left incomplete, before anything is written behind it',
      remedy: 'repair before writing',
    }
  if (cause !== 'incomplete-write' || !isWrite(step)) return undefined
  if (fillsEmptyFile(state, step))
    return {
      cause: `recovery does not handle ${file} while its first contents are incomplete`,
      advice: ofCreation,
      remedy: 'replace the file',
    }
  return overwritesData(state, step) ? {advice: OVERWRITE} : undefined
}

/** Says whether this write is one of several that overwrite a file from its first byte to its new end. */
function rewritesFile({timeline, node}: CrashState, step: Step): boolean {
  // An error has cut the writes short, so only the run without the error shows how far the writes would have gone.
  const {injected} = timeline
  const [of, own] = injected && step.operation.isInjected ? [injected.source, injected.step] : [timeline, step]
  if (!isWrite(own)) return false
  const disk = of.disk(node)
  const onFile = disk.steps
    .slice(Math.max(0, own.index - REWRITE_STEPS_MAX), own.index + REWRITE_STEPS_MAX)
    .filter(one => one.inode === own.inode && isChange(one))
  const endOf = ({operation: {at, length}}: Step): number => at + length
  const isContinued = (one?: Step, next?: Step): boolean =>
    one !== undefined && next !== undefined && isWrite(one) && isWrite(next) && endOf(one) === next.operation.at
  let first = onFile.indexOf(own)
  let last = first
  while (onFile[first].operation.at > 0 && isContinued(onFile[first - 1], onFile[first])) first--
  while (isContinued(onFile[last], onFile[last + 1])) last++
  const {operation, sizeBefore, index, inode} = onFile[first]
  const next = onFile.at(last + 1)?.operation
  const reachesEnd = endOf(onFile[last]) >= sizeBefore || (next?.kind === 'truncate' && next.at === endOf(onFile[last]))
  // A preallocated log is also written from its beginning, but it has only zeros there.
  const hadData = sizeBefore > 0 && disk.imageAt(index).file(inode).page(0).some(Boolean)
  return operation.at === 0 && reachesEnd && hadData
}

/**
 * Says whether the write gives an empty file its header or its whole contents. The first record of a log does not
 * count.
 */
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

/** Says whether the write replaces earlier data. A write to a preallocated log replaces only zeros. */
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
