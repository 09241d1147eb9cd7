// Describes a finding so that a list of accepted findings can name it, whatever the seed and the timing.
import type {CrashSignature} from '../../contracts/accepted-findings.ts'
import type {Diagnosis} from '../diagnosis/diagnose.ts'
import {injectedStep} from '../diagnosis/error.ts'
import {SparseFile} from '../model/sparse-file.ts'
import {siteOf} from '../trace/sites.ts'
import {type CrashState, isCleanStop, type Timeline} from '../trace/timeline.ts'

export type Diagnosed = Pick<Diagnosis, 'state' | 'culprit' | 'violation' | 'undecided'>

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
    beforeFirstAcknowledgement: isBeforeFirstAcknowledgement(state) || undefined,
  }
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
