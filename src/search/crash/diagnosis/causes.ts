// The causes that a finding can have, each with the prediction that tells it from the others. A finding gets the first
// cause that lists its pattern, and whose prediction holds. If there is none, it has no cause and no advice.
import {isWrite, type Step} from '../../../disk/power-loss/states/step.ts'
import {callWords, directoryWords, fileWords} from '../finding/file-words.ts'
import {cutOf} from '../trace/timeline.ts'
import type {Pattern} from './patterns.ts'
import {
  diskOf,
  endOfUpdate,
  endsWithAnotherChange,
  failsBeforeRecovery,
  failsOnlyOnceReliedOn,
  failsOnlyWhileIncomplete,
  failsWithoutNameAlone,
  type Isolated,
  isDeletion,
  leavesIntactDisk,
  lostStepOf,
  needsNoFileUntilRename,
  type Outcome,
  passesBeforeCleanUp,
  passesBeforeRecovery,
  passesBeforeRename,
  passesOnceFilled,
  passesOnceOverwritten,
  passesRightAfterError,
  passesRightAfterFailedRead,
  passesWithoutFile,
  passesWithoutStaleContents,
  survivesOnceWritten,
} from './predictions.ts'
import {runOf} from './same-faults.ts'
import {overwritesData, reuseBefore} from './writes.ts'

/** What the words of a cause may refer to. */
interface Terms extends Isolated {
  /** The guilty step, and the words for its file. */
  step: Step
  file: string
  /** The step that the prediction has returned, or else the guilty one. */
  named: Step
}

interface Cause {
  patterns: readonly Pattern[]
  /** What must be so if this is the cause. A finding prints it as its proof. */
  prediction: string
  holds(failure: Isolated): Promise<Outcome>
  text(terms: Terms): string
  /** It says what the program must do, and does not assume that the program lacks a checksum or the like. */
  advice(terms: Terms): string
  /** `recovery`: the writer may be correct. `either`: both can fix it. Default: the writer is at fault. */
  fault?: 'recovery' | 'either'
  /** Causes with the same remedy are fixed by the same kind of change. Default: the cause's own name. */
  remedy?: string
}

/** The patterns of a kill between two operations of one update. */
const INTERRUPTED: readonly Pattern[] = [
  'rewritten-in-place',
  'created-in-place',
  'truncated-before-unlink',
  'temporary-file-left',
  'deleted-too-early',
  'incomplete-write',
  'not-atomic',
]
const REPLACE = 'write a temporary file, fsync it, rename it, and fsync the directory'

export const CAUSES = {
  'stale-contents': {
    patterns: [...INTERRUPTED, 'not-recovered'],
    prediction: 'the same crash passes without the earlier contents of that file',
    holds: passesWithoutStaleContents,
    text: ({named}) => `${fileWords(named)} is reused, and recovery reads what its earlier use has left in it`,
    advice: () =>
      'let recovery tell the old records from the new ones, or erase them durably before the file is reused',
    fault: 'recovery',
  },
  'truncated-before-unlink': {
    patterns: ['truncated-before-unlink'],
    prediction: 'the same kill passes without the empty file',
    holds: passesWithoutFile,
    text: ({file}) => `${file} is truncated before it is deleted, and recovery cannot handle the empty file`,
    advice: () => 'delete the file without truncating it first, or let recovery remove an empty one',
    fault: 'either',
  },
  'rewritten-in-place': {
    patterns: ['rewritten-in-place', 'incomplete-write', 'not-atomic', 'error-ignored'],
    prediction: 'the same crash passes once that file is complete',
    holds: async failure => (await passesOnceFilled(failure, 'truncate')) || passesOnceOverwritten(failure),
    text: ({file, step}) =>
      `${file} is ${step.operation.kind === 'truncate' ? 'truncated and rewritten' : 'rewritten'} in place`,
    advice: () => REPLACE,
    remedy: 'replace the file',
  },
  'created-in-place': {
    patterns: ['created-in-place', 'incomplete-write'],
    prediction: 'the same crash passes once that file has its first contents',
    holds: failure => passesOnceFilled(failure, 'create'),
    text: ({file}) =>
      `${file} is created under its final name, and recovery cannot handle it until its first contents are complete`,
    advice: () => `let recovery treat the incomplete file as absent; or ${REPLACE}`,
    fault: 'either',
    remedy: 'replace the file',
  },
  'temporary-file-left': {
    patterns: ['temporary-file-left'],
    prediction: 'without that file, this kill passes, and so does one just before its rename',
    holds: needsNoFileUntilRename,
    text: ({file}) => `an interrupted update leaves ${file} behind, and the program does not handle that file`,
    advice: () => 'delete temporary files during recovery, and truncate one when it is opened again',
    fault: 'recovery',
  },
  'deleted-too-early': {
    patterns: ['deleted-too-early'],
    prediction: 'the same kill passes once that later operation is made',
    holds: endsWithAnotherChange,
    text: ({file, named}) => `${file} is deleted too early: recovery needs it until the ${callWords(named)}`,
    advice: () => 'make the replacement and every reference to it durable first, and delete last',
  },
  'incomplete-write': {
    patterns: ['incomplete-write', 'not-synced', 'error-ignored'],
    prediction: 'a crash that leaves a part of that write fails, and one without the write passes',
    holds: failsOnlyWhileIncomplete,
    text: ({file}) => `recovery does not handle an incomplete write to ${file}`,
    advice: adviceOnIncompleteWrite,
    fault: 'recovery',
  },
  'not-atomic': {
    patterns: INTERRUPTED,
    prediction: 'the same kill passes once the rest of that update is made',
    holds: endOfUpdate,
    text: ({step, named}) =>
      `recovery cannot handle an update that is interrupted between this ${callWords(step)} and a later ${callWords(named)}`,
    advice: ({step, named}) =>
      isDeletion(step) && isDeletion(named)
        ? 'delete the files in an order that recovery can handle at each step, or let recovery complete the deletion'
        : 'let recovery complete or undo the update, or commit it with one rename or one record',
    fault: 'recovery',
  },
  'renamed-before-fsync': {
    patterns: ['renamed-before-fsync'],
    prediction: 'the same loss does no harm just before the rename',
    holds: passesBeforeRename,
    text: terms => `${fileWords(terms.step, 'old name')} is renamed before its contents are fsynced`,
    advice: terms => `fsync the file before the rename, and the directory after it${noteOnWriteback(terms)}`,
  },
  'not-synced': {
    patterns: ['not-synced', 'renamed-before-fsync'],
    prediction: 'the loss of that change does harm only once something depends on it',
    holds: failsOnlyOnceReliedOn,
    text: ({named}) => `a change to ${fileWords(named)} is not fsynced before something depends on it`,
    advice: terms =>
      runOf(terms.state.timeline, terms.named) === terms.state.timeline
        ? `fsync the file before the acknowledgement, and before any write that refers to it${noteOnWriteback(terms)}`
        : 'let recovery fsync the file before it relies on what an earlier process has written there',
  },
  'directory-not-synced': {
    patterns: ['directory-not-synced'],
    prediction: 'the loss of that entry does harm even if the contents of the files survive',
    holds: failsWithoutNameAlone,
    text: ({step}) => `${directoryWords(step)} is not fsynced after its entries change`,
    advice: () => 'fsync the directory after a create, rename or unlink, before anything depends on it',
  },
  'acknowledged-before-write': {
    patterns: ['acknowledged-before-write'],
    prediction: 'the record survives a kill once that write is made',
    holds: survivesOnceWritten,
    text: ({file}) => `a record is acknowledged before it is written to ${file}`,
    advice: () => 'respond only after the write and its fsync have returned',
    remedy: 'not-synced',
  },
  'fsync-error-ignored': {
    patterns: ['fsync-error-ignored'],
    prediction: 'the power loss does harm without any recovery between the error and the loss',
    holds: failsBeforeRecovery,
    text: ({file}) => `the program continues after a failed fsync of ${file}`,
    advice: adviceOnFailedSync,
  },
  'failed-fsync-trusted': {
    patterns: ['fsync-error-ignored'],
    prediction: 'the same power loss passes before that recovery',
    holds: passesBeforeRecovery,
    text: ({file}) => `after a failed fsync of ${file}, the next recovery relies on changes that only the cache has`,
    advice: () =>
      'let recovery write the last changes again before it builds on them, or undo them after the error; Linux still reads those pages from its cache, but no later fsync writes them',
    fault: 'recovery',
  },
  'read-error-ignored': {
    patterns: ['error-ignored'],
    prediction: 'a kill right after the failed call passes, so the disk still had the data',
    holds: passesRightAfterFailedRead,
    text: ({step}) => `a failed ${callWords(step)} makes the program discard or misreport data that is intact`,
    advice: () =>
      'take only ENOENT for an absent file, and only a read of 0 bytes for its end; after any other error, fail the request or refuse to open, and change no file',
  },
  'harmful-error-handler': {
    patterns: ['error-ignored'],
    prediction: 'a kill passes just before that operation of the handler, and fails just after it',
    holds: passesBeforeCleanUp,
    text: ({step, named}) =>
      `after a failed ${callWords(step)}, the error handler's ${callWords(named)} destroys what recovery needs`,
    advice: () => 'let the error handler remove only what the failed update has created',
  },
  'crash-at-error': {
    patterns: ['error-ignored'],
    prediction: 'the disk that this crash has left passes',
    holds: leavesIntactDisk,
    text: ({step}) => `the program crashes after a failed ${callWords(step)}, although its files are intact`,
    advice: () => 'correct the code that crashes, so that it returns the error',
  },
  'error-ignored': {
    patterns: ['error-ignored'],
    prediction: 'a kill right after the error passes',
    holds: passesRightAfterError,
    text: terms => wordsOnError(terms).text,
    advice: terms => wordsOnError(terms).advice,
  },
} as const satisfies Record<string, Cause>
export type CauseName = keyof typeof CAUSES

/** A cause whose prediction has held, in the words for one finding. */
export interface TestedCause extends Pick<Cause, 'prediction' | 'fault'> {
  name: CauseName
  text: string
  advice: string
  remedy: string
}

/** Returns undefined if no prediction holds. Throws `SearchTimeOver`. */
export async function testCauses(failure: Isolated): Promise<TestedCause | undefined> {
  const {step, pattern} = failure.culprit
  for (const [name, cause] of Object.entries(CAUSES) as Array<[CauseName, Cause]>) {
    const outcome = cause.patterns.includes(pattern) && (await cause.holds(failure))
    if (!outcome) continue
    const terms = {...failure, step, file: fileWords(step), named: outcome === true ? step : outcome}
    const {prediction, fault, remedy = name} = cause
    return {name, prediction, fault, remedy, text: cause.text(terms), advice: cause.advice(terms)}
  }
  return undefined
}

/** The harm says what the recovery has done with the incomplete write. */
function adviceOnIncompleteWrite(terms: Terms): string {
  const {state, violation, step} = terms
  const disk = diskOf(terms)
  if (overwritesData(disk, step) && reuseBefore(disk, cutOf(state, state.node), step)?.inode !== step.inode)
    return 'let recovery detect a torn overwrite, and restore the data from a second copy or a log that was fsynced first'
  if (violation.traceback)
    return 'correct the code that crashes, so that recovery discards the incomplete write and goes on'
  if (violation.harm === 'wrong-data') return 'let recovery detect an incomplete write, and discard all of it'
  if (violation.harm === 'loss')
    return 'let recovery cut off exactly the incomplete write, before it appends to the file'
  return 'let recovery cut off an incomplete last write and go on; any of its pages can be missing'
}

function adviceOnFailedSync(terms: Terms): string {
  const first =
    requestsFailedBy(terms) === 'all' ? 'refuse further writes' : 'fail every request that waits for that fsync'
  if (terms.step.operation.isDirectory) return `${first}, because the new names in that directory are not durable`
  return `${first}, and truncate or rewrite its data; Linux still reads those pages from its cache, but no later fsync writes them`
}

function wordsOnError(terms: Terms): {text: string; advice: string} {
  const call = callWords(terms.step)
  switch (requestsFailedBy(terms)) {
    case 'all':
      return {
        text: `the program reports a failed ${call}, but what it does after that error does harm`,
        advice:
          'undo the failed request on the disk and in memory, or refuse further writes until the store is reopened',
      }
    case 'some':
      return {
        text: `after a failed ${call}, the program fails some concurrent requests, and acknowledges others`,
        advice: 'fail every request of that group, and those that were queued behind it',
      }
    case 'none': {
      const [how, what] = isWrite(terms.step) ? [' or short', ' and the number of bytes written'] : ['', '']
      return {
        text: `the program does not handle a failed${how} ${call}`,
        advice: `check the result${what}; then exit, or fail the request and undo its changes`,
      }
    }
  }
}

/** Says how many of the requests that were in progress at the error have failed, among those with a response. */
function requestsFailedBy({state, step}: Terms): 'all' | 'some' | 'none' {
  const {endedMs: atMs} = step.operation
  const requests = runOf(state.timeline, step).requestsBy?.(state.atMs) ?? []
  const answered = requests.filter(({beganMs, endedMs, response}) => response && beganMs < atMs && atMs <= endedMs)
  const failed = answered.filter(({response}) => response?.startsWith('error'))
  if (failed.length === 0) return 'none'
  return failed.length === answered.length ? 'all' : 'some'
}

function noteOnWriteback(terms: Terms): string {
  const {inode} = lostStepOf(terms) ?? terms.step
  const isWrittenBack = diskOf(terms).writebacks.some(writeback => writeback.inode === inode)
  return isWrittenBack ? "; the program's sync_file_range makes nothing durable" : ''
}
