// Gives a finding a signature, by which a list of accepted findings names it. Seeds and timing do not change a
// signature.
import type {CrashSignature} from '../../../base/contracts/accepted-findings.ts'
import {LISTS, patternOf} from '../../../checks/accepted-findings.ts'
import {SparseFile} from '../../../disk/power-loss/states/sparse-file.ts'
import type {Step} from '../../../disk/power-loss/states/step.ts'
import {siteOf} from '../../../disk/tracer/sites.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {type Culprit, type Pattern, suspicionOf} from '../diagnosis/patterns.ts'
import {firstRunOf} from '../diagnosis/same-faults.ts'
import {type CrashState, isCleanStop, type Timeline} from '../trace/timeline.ts'
import {callPathOf, requestDuring} from './callers.ts'

export type Diagnosed = Pick<Diagnosis, 'state' | 'culprit' | 'cause' | 'violation' | 'undecided'> & {
  /** Only optional work has shown the failure. */
  isOptional?: boolean
}

/**
 * With these patterns, a request is acknowledged without being durable. That may hold for some kinds of request only,
 * for example for `delete` and not for `put`, so the signature names the kind.
 */
const OF_REQUESTS: ReadonlyArray<Pattern> = [
  'not-synced',
  'directory-not-synced',
  'renamed-before-fsync',
  'acknowledged-before-write',
  'error-ignored',
  'fsync-error-ignored',
]

/**
 * Returns undefined for a failure without a diagnosis, because any other bug could match its signature. An intermittent
 * failure has a signature only if it follows an injected error, because the site of the error identifies the failure.
 */
export function signatureOf(finding: Diagnosed): CrashSignature | undefined {
  const {state, culprit, violation, undecided} = finding
  const followsError = undecided === 'intermittent' && injectedStep(state) !== undefined
  if (!culprit && undecided !== 'not isolated' && !followsError && !state.timeline.failure) return undefined
  const step = guiltyStepOf(finding)
  if (!step && !isCleanStop(state)) return undefined
  const site = step && siteOf(step.operation)
  return {
    ...namesOf(finding),
    call: site?.call,
    file: site?.file,
    // An error that has only preceded the guilty operation is no part of the bug.
    fault: step?.operation.isInjected ? 'error' : state.losses.size > 0 ? 'power-loss' : 'kill',
    harm: violation.harm,
    workload: violation.workload,
    anomalies: violation.anomalies?.toSorted(),
    requests: requestsOf({state, culprit, violation}),
    ...callersOf(state.timeline, step ? [step] : []),
    beforeFirstAcknowledgement: isBeforeFirstAcknowledgement(state) || undefined,
  }
}

/**
 * The pattern identifies a bug, so that an entry matches whether or not a prediction has held. It is stored as the
 * `cause` only if it has been shown to be that.
 */
export function namesOf({culprit, cause}: Diagnosed): Pick<CrashSignature, 'cause' | 'resembles'> {
  return !culprit || cause?.name === culprit.pattern ? {cause: culprit?.pattern} : {resembles: culprit.pattern}
}

/** Returns a key that is equal for the signatures of one bug, whether or not its cause has been tested. */
export function keyOfSignature({cause, resembles, ...others}: CrashSignature): string {
  return JSON.stringify([patternOf({cause, resembles}), others])
}

/**
 * Returns the operation that has caused the failure. Without a cause, returns the operation of the error or the crash.
 */
export function guiltyStepOf({state, culprit}: Diagnosed): Step | undefined {
  return culprit?.step ?? injectedStep(state) ?? (isCleanStop(state) ? undefined : state.step)
}

function callersOf(timeline: Timeline, steps: readonly Step[]): Pick<CrashSignature, 'during' | 'callPaths'> {
  return {
    during: distinct(steps.flatMap(step => requestDuring(timeline, step) ?? [])),
    callPaths: distinct(steps.flatMap(step => callPathOf(timeline, step) ?? [])),
  }
}

function distinct(names: readonly string[]): string[] | undefined {
  return names.length > 0 ? [...new Set(names)].sort() : undefined
}

/** Returns a key that is equal for the signatures of one bug in different requests and call paths. */
export function keyWithoutCallers(signature: CrashSignature): string {
  return keyOfSignature({...signature, requests: undefined, during: undefined, callPaths: undefined})
}

/** Returns the first signature, with the requests and call paths of both signatures. */
function joined(signature: CrashSignature, other: Partial<CrashSignature> = {}): CrashSignature {
  const lists = LISTS.map(field => [
    field,
    distinct([...(signature[field] ?? []), ...(other[field] ?? [])]) ?? signature[field],
  ])
  return {...signature, ...Object.fromEntries(lists)}
}

/**
 * Findings that differ only in their callers share a signature. The result is empty if any finding has no signature.
 */
export function signaturesOf(findings: readonly Diagnosed[], of = signatureOf): CrashSignature[] {
  const all = new Map<string, CrashSignature>()
  for (const signature of findings.map(of)) {
    if (!signature) return []
    const key = keyWithoutCallers(signature)
    all.set(key, joined(signature, all.get(key)))
  }
  return [...all.values()]
}

export function isMissingSync({pattern}: Culprit): boolean {
  return pattern === 'not-synced' || pattern === 'directory-not-synced'
}

/**
 * Returns the signature for a new entry in a list of accepted findings. The signature has every request and call path
 * with which the trace makes the same mistake at the same site. A search without a list reports only the first caller,
 * but a user who accepts the bug means all callers that the program has today.
 */
export function widestSignatureOf(finding: Diagnosed): CrashSignature | undefined {
  const {state, culprit, undecided, isOptional} = finding
  const own = signatureOf(finding)
  if (!own) return undefined
  const signature: CrashSignature = isOptional || undecided === 'intermittent' ? {...own, intermittent: true} : own
  if (!culprit) return signature
  const run = firstRunOf(state.timeline)
  const disk = run.disk(state.node)
  const atSite = (steps: readonly Step[]): Step[] => steps.filter(({site}) => site === culprit.step.site)
  if (!isMissingSync(culprit)) {
    const alike = atSite(run.ownSteps(state.node)).filter(step => suspicionOf(disk, step)?.pattern === culprit.pattern)
    return joined(signature, callersOf(run, alike))
  }
  const unsynced = run.acknowledgements().flatMap((acknowledgement, nth, all) => {
    const cut = disk.cutAt(acknowledgement.atMs)
    const steps = atSite(disk.steps.slice(disk.cutAt(all[nth - 1]?.atMs ?? -Infinity), cut))
    return steps.filter(({durableAt}) => durableAt >= cut).map(step => ({step, acknowledgement}))
  })
  const requests = unsynced.flatMap(({acknowledgement}) => run.requestOf?.(acknowledgement, [acknowledgement.id]) || [])
  const steps = unsynced.map(({step}) => step)
  return joined(signature, {requests, ...callersOf(run, steps)})
}

/**
 * Returns the kind of the request that has made the faulty operation, or an empty list for an operation in the
 * background.
 */
function requestsOf({state: {timeline, atMs}, culprit, violation}: Diagnosed): string[] | undefined {
  if (!timeline.requestOf || !culprit || !OF_REQUESTS.includes(culprit.pattern)) return undefined
  const acknowledgements = timeline.acknowledgements().filter(one => one.atMs <= atMs)
  const acknowledgement =
    culprit.pattern === 'acknowledged-before-write'
      ? acknowledgements.at(-1)
      : acknowledgements.find(one => one.atMs >= culprit.step.operation.endedMs)
  const request = acknowledgement && timeline.requestOf(acknowledgement, violation.lost ?? [])
  return request ? [request] : []
}

/**
 * Says whether the crash precedes the first acknowledgement, so that no data is at stake. Returns false for a command
 * that never prints, or whose setup has stored data, because its output does not say what the command must keep.
 */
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
