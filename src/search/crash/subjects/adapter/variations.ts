// Offers the variations of an adapter's workload to the search.
import type {Workloads} from '../../subject.ts'
import type {AdapterState, AdapterTimeline} from './adapter-timeline.ts'
import {shrink} from './shrink.ts'
import type {Workload, WorkloadStep} from './workload.ts'

/** Returns undefined if the run fails. `script`: the one that the workload is derived from. */
type TraceWorkload = (workload: Workload, script: string) => Promise<AdapterTimeline | undefined>

export function workloadsOf(trace: TraceWorkload): Workloads {
  return {
    traceUntil({timeline, atMs}: AdapterState, check?: AdapterTimeline) {
      const steps = [...timeline.stepsBy(atMs), ...(check ? stepsOfCheck(check) : [])]
      return trace({steps, hasShortKeys: false}, timeline.script)
    },
    async shrink({timeline, atMs}: AdapterState, {lost, trials, stillFails, mayGoOn}) {
      const failed = timeline.failedStep && timeline.requestNumberOf(timeline.failedStep.step)
      await shrink(timeline.stepsBy(atMs), {
        needed: [...lost.map(id => timeline.stepNumberOf(Number(id))), ...(failed === undefined ? [] : [failed])],
        trials,
        mayGoOn,
        async fails(workload) {
          const run = await trace(workload, timeline.script)
          return run !== undefined && stillFails(run)
        },
      })
    },
  }
}

/** The last reopening is left to the next check, because it may be the request that fails. */
function stepsOfCheck(check: AdapterTimeline): WorkloadStep[] {
  const steps = check.stepsBy(Infinity)
  const opening = {number: check.earlier.length + 1, action: 'reopen'} as const
  return [opening, ...steps.slice(0, steps.findLastIndex(({action}) => action !== 'reopen') + 1)]
}
