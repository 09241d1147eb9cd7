// The crowd in a lab that is about something else: it is at work before the first fault, and judged after the last.
import {HISTORY_CHECKS} from '../../judge/check-ids.ts'
import type {LoadSpec, Trial} from './api.ts'
import type {Deed} from '../../workload/background/operation-types.ts'

/** For a lab that needs no writes of its own. */
const LIGHT_LOAD: LoadSpec = {partitions: 1, idempotent: true, rate: 10}

/** Starts the load, and waits until its crowd has committed an offset. A short lab would be over before that. */
export async function startWithCrowd(trial: Trial, spec: LoadSpec = LIGHT_LOAD): Promise<void> {
  await trial.load.start({...spec, crowd: true})
  await waitFor(trial, 'offset')
}

/** Undoes every fault, stops the load, and checks all that the clients were told. */
export async function judgeClients(trial: Trial): Promise<void> {
  const {cluster, load, check} = trial
  await cluster.heal()
  // Unlike `tidyUp`, this throws when a node cannot start: the lab then fails with that crash.
  await cluster.start()
  // The faults may have left every earlier order about a topic without an answer.
  await waitFor(trial, 'topic')
  const history = await load.stop()
  await check(...HISTORY_CHECKS, ...history.crowdChecks)
}

/** A wait that runs out is left to the checks: without any deed of their kind they are unknown. */
async function waitFor({cluster, load}: Trial, deed: Deed): Promise<void> {
  if (load.whyNoCrowd === undefined) await load.after(deed, async () => undefined, {withinMs: 2 * cluster.patienceMs})
}
