// Describes a finding so that a list of accepted findings can name it, whatever the seed and the timing.
import type {CrashSignature} from '../../contracts/accepted-findings.ts'
import type {Culprit} from '../diagnosis/causes.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {firstRunOf} from '../diagnosis/same-faults.ts'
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

/** Findings that differ only in their requests share a signature. There is none unless each finding has one. */
export function signaturesOf(findings: readonly Diagnosed[], of = signatureOf): CrashSignature[] {
  const all = new Map<string, CrashSignature>()
  for (const signature of findings.map(of)) {
    if (!signature) return []
    const key = JSON.stringify({...signature, requests: undefined})
    const requests = signature.requests && [...new Set([...(all.get(key)?.requests ?? []), ...signature.requests])]
    all.set(key, {...signature, requests: requests?.sort()})
  }
  return [...all.values()]
}

export function isMissingSync({cause}: Culprit): boolean {
  return cause === 'not-synced' || cause === 'directory-not-synced'
}

/**
 * Returns the signature with every kind of request that leaves the guilty site unsynced in the trace. A search without
 * a list stops at the first kind, but a user who accepts the missing fsync means all that the program has today.
 */
export function widestSignatureOf(finding: Diagnosed): CrashSignature | undefined {
  const {state, culprit} = finding
  const signature = signatureOf(finding)
  if (!signature?.requests || !culprit || !isMissingSync(culprit)) return signature
  const run = firstRunOf(state.timeline)
  const disk = run.disk(state.node)
  const kinds = run.acknowledgements().flatMap((acknowledgement, nth, all) => {
    const cut = disk.cutAt(acknowledgement.atMs)
    const own = disk.steps.slice(disk.cutAt(all[nth - 1]?.atMs ?? -Infinity), cut)
    const isUnsynced = own.some(({site, durableAt}) => site === culprit.step.site && durableAt >= cut)
    return (isUnsynced && run.requestOf?.(acknowledgement, [acknowledgement.id])) || []
  })
  return {...signature, requests: [...new Set([...signature.requests, ...kinds])].sort()}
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
