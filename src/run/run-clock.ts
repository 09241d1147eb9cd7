// Decides whether the clock of a run skips idle time (docs/internals/clock.md).
import {contractOf} from '../engines/index.ts'
import {hasCommand} from '../lab/request.ts'
import type {ResolvedRun} from './resolved-run.ts'

/** `whyNot` is absent if the run has no temporary cluster, or the user has turned the shortcuts off. */
export function skipsIdleTime(run: ResolvedRun): {skips: boolean; whyNot?: string} {
  if (run.cluster || hasCommand(run.request) || run.request.noShortcuts) return {skips: false}
  if (run.app) return {skips: false, whyNot: 'a service may depend on programs that chronik has not started'}
  const {sharesClock, cannot} = contractOf(run)
  return sharesClock ? {skips: true} : {skips: false, whyNot: cannot.clock ?? 'the nodes cannot share a clock here'}
}
