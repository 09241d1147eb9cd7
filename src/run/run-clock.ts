// Decides whether the clock of a run skips idle time (docs/internals/clock.md).
import {contractOf} from '../engines/index.ts'
import {hasCommand} from '../lab/request.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** `whyNot` is absent where the user expects real time. A service may depend on programs that are not on the clock. */
export function skipsIdleTime(run: ResolvedRun): {skips: boolean; whyNot?: string} {
  if (run.cluster || run.app || hasCommand(run.request) || run.request.noShortcuts) return {skips: false}
  // A cluster that outlives its run cannot be on the run's clock.
  if (run.keepCluster) return {skips: false, whyNot: 'the cluster may stay up after the run'}
  const {sharedClock} = contractOf(run)
  return sharedClock === true ? {skips: true} : {skips: false, whyNot: sharedClock?.whyNot}
}
