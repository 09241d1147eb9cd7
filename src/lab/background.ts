// Helpers for labs that test something else, and run the background workload from before the first fault to the end.
import type {ChronikError} from '../base/errors.ts'
import {HISTORY_CHECKS} from '../checks/check-groups.ts'
import type {LabContext, LoadSpec, OperationType} from './api.ts'

/** For a lab that needs no writes of its own. */
const LIGHT_LOAD: LoadSpec = {partitions: 1, idempotent: true, rate: 10}

/** Starts the load with the background workload, and waits for its first offset commit. */
export async function startWithBackground(context: LabContext, spec: LoadSpec = LIGHT_LOAD): Promise<void> {
  await context.load.start({...spec, background: true})
  await waitFor(context, 'offset')
}

/** Heals all faults, starts all nodes, stops the load, and checks the client history. */
export async function checkClients(context: LabContext): Promise<void> {
  const {cluster, load, check} = context
  await cluster.heal()
  await cluster.start().catch(async (error: Partial<ChronikError>) => {
    if (error.code !== 'CHRONIK_NODE_FAILED') throw error
    // A node may refuse a disk that the lab has damaged. Any other failure to start ends the lab.
    const [exits] = await check('no-unexpected-exit')
    if (exits.result !== 'pass') throw error
  })
  // The faults may have left every earlier topic operation without a response.
  await waitFor(context, 'topic')
  const history = await load.stop()
  await check(...HISTORY_CHECKS, ...history.backgroundChecks)
}

/** A timeout is left to the checks: without an operation of their type they are unknown. */
async function waitFor({cluster, load}: LabContext, type: OperationType): Promise<void> {
  if (load.operationTypes.includes(type))
    await load.after(type, async () => undefined, {withinMs: 2 * cluster.failoverTimeoutMs})
}
