// Decides whether the clock of a run skips idle time (docs/internals/clock.md).
import {basename} from 'node:path'
import {contractOf} from '../engines/index.ts'
import type {LabOptions} from '../lab/api.ts'
import {hasCommand} from '../lab/request.ts'
import type {ResolvedRun} from './resolved-run.ts'

export interface Skipping {
  skips: boolean
  /** Absent where the user expects real time. */
  whyNot?: string
  /** It skips because the user's files say that this is safe. */
  isOptedIn?: true
  /** The names of the user's files that have no `skipsIdleTime`, if nothing else keeps real time. */
  undecidedFiles?: string[]
}

/**
 * chronik cannot know what the user's code depends on, so each of the user's files has to permit skipping. Only the
 * suite host loads the lab. Without `lab`, the result says whether some lab could skip.
 */
export function skippingOf(run: ResolvedRun, lab?: Pick<LabOptions, 'skipsIdleTime'>): Skipping {
  // A service may depend on programs that are not on the clock.
  if (run.cluster || run.app || hasCommand(run.request) || run.request.noShortcuts) return {skips: false}
  // A cluster that outlives its run cannot be on the run's clock.
  if (run.keepCluster) return {skips: false, whyNot: 'the cluster may stay up after the run'}
  const {sharedClock, skipsIdleTime} = contractOf(run)
  if (sharedClock !== true) return {skips: false, whyNot: sharedClock?.whyNot}
  const engineFile = run.engineOptions?.file
  // A workload's file has no such field, so only an engine file can speak for it.
  if (run.request.workload?.length && !engineFile) return {skips: false}
  const files = [
    ...(engineFile ? [{path: engineFile.path, skipsIdleTime}] : []),
    ...(lab && run.lab.foreign ? [{path: run.lab.path, skipsIdleTime: lab.skipsIdleTime}] : []),
  ]
  if (files.some(file => file.skipsIdleTime === false)) return {skips: false}
  const undecidedFiles = files.filter(file => !file.skipsIdleTime).map(file => basename(file.path))
  if (undecidedFiles.length > 0) return {skips: false, undecidedFiles}
  return files.length > 0 ? {skips: true, isOptedIn: true} : {skips: true}
}
