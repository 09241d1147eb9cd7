// Describes a finding so that a list of accepted findings can name it, whatever the seed and the timing.
import type {CrashSignature} from '../../contracts/accepted-findings.ts'
import type {Culprit} from '../diagnosis/causes.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {SparseFile} from '../model/sparse-file.ts'
import {siteOf} from '../trace/sites.ts'
import {type CrashState, isCleanStop, type Timeline} from '../trace/timeline.ts'

export type Diagnosed = Pick<Diagnosis, 'state' | 'culprit' | 'violation' | 'undecided'>

/** With these causes a request is acknowledged without being durable, which may be so for some kinds and not others. */
const OF_REQUESTS: ReadonlyArray<Culprit['cause']> = [
  'not-synced',
  'directory-not-synced',
  'renamed-before-fsync',
  'acknowledged-before-write',
  'error-ignored',
  'fsync-error-ignored',
]

/**
 * Undefined: any other bug could pass for it, because it has no diagnosis. An intermittent failure has a signature
 * only if it follows an injected error, whose site tells it from others.
 */
export function signatureOf({state, culprit, violation, undecided}: Diagnosed): CrashSignature | undefined {
  const followsError = undecided === 'intermittent' && injectedStep(state) !== undefined
  if (!culprit && undecided !== 'not isolated' && !followsError) return undefined
  const step = culprit?.step ?? injectedStep(state) ?? (isCleanStop(state) ? undefined : state.step)
  if (!step && !isCleanStop(state)) return undefined
  const site = step && siteOf(step.operation)
  return {
    cause: culprit?.cause,
    call: site?.call,
    file: site?.file,
    // An error that has only preceded the guilty operation is no part of the bug.
    fault: step?.operation.isInjected ? 'error' : state.losses.size > 0 ? 'power-loss' : 'kill',
    harm: violation.harm,
    workload: violation.workload,
    anomalies: violation.anomalies?.toSorted(),
    requests: requestsOf({state, culprit, violation}),
    beforeFirstAcknowledgement: isBeforeFirstAcknowledgement(state) || undefined,
  }
}

/** That of the first finding, with the requests of all. */
export function signatureOfGroup([first, ...others]: readonly Diagnosed[]): CrashSignature | undefined {
  const signature = signatureOf(first)
  if (!signature?.requests) return signature
  return {...signature, requests: [...new Set([first, ...others].flatMap(one => requestsOf(one) ?? []))].sort()}
}

/** The kind of the request that has made the guilty operation. It is empty for an operation in the background. */
function requestsOf({state: {timeline, atMs}, culprit, violation}: Diagnosed): string[] | undefined {
  if (!timeline.requestOf || !culprit || !OF_REQUESTS.includes(culprit.cause)) return undefined
  const acknowledgements = timeline.acknowledgements().filter(one => one.atMs <= atMs)
  const acknowledgement =
    culprit.cause === 'acknowledged-before-write'
      ? acknowledgements.at(-1)
      : acknowledgements.find(one => one.atMs >= culprit.step.operation.endedMs)
  const request = acknowledgement && timeline.requestOf(acknowledgement, violation.lost ?? [])
  return request ? [request] : []
}

/** False for a command that never prints, or whose setup has stored data: its output does not say what it must keep. */
export function isBeforeFirstAcknowledgement({timeline, atMs}: CrashState): boolean {
  const {origin, injected} = timeline
  const sinceMs = origin?.atMs ?? -Infinity
  if (timeline.acknowledgements().some(one => one.atMs > sinceMs && one.atMs <= atMs)) return false
  if (origin) return isBeforeFirstAcknowledgement(origin)
  return (
    (injected?.source ?? timeline).acknowledgements().length > 0 && !(timeline.printedBy && startsWithData(timeline))
  )
}

function startsWithData({disks}: Timeline): boolean {
  const entries = [...disks.values()].flatMap(disk => [...disk.imageAt(0).walk()])
  return entries.some(({content}) => content instanceof SparseFile && content.size > 0)
}
