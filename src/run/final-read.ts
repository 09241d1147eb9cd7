// The last step of a lab that its deadline has stopped between two steps.
import {HISTORY_CHECKS, TRANSACTION_CHECKS} from '../checks/check-groups.ts'
import {restoreCluster} from '../lab/continue-on-failure.ts'
import {type LabRun, OutOfTime} from '../lab/lab-run.ts'
import type {LabLoad} from '../lab/load.ts'

/** Waits for a lab, and makes the final read in its place if it has run out of time. */
export async function withFinalRead(lab: Promise<void>, context: LabRun, load: LabLoad): Promise<void> {
  try {
    await lab
  } catch (thrown) {
    if (!(thrown instanceof OutOfTime)) throw thrown
    await finalRead(context, load)
  }
}

/** Heals the cluster, and reads back and checks what the load has written. */
async function finalRead(context: LabRun, load: LabLoad): Promise<void> {
  const {spec} = load
  if (!spec || load.isReadBack) return
  const {check, cluster, note, step} = context
  await step({title: 'every acknowledged write', needsLeader: false, isFinalRead: true}, async () => {
    await restoreCluster(cluster)
    const history = await load.stop()
    const checks = [
      ...HISTORY_CHECKS,
      ...(spec.transactions ? TRANSACTION_CHECKS : []),
      ...(spec.groups ? (['group-offsets-kept'] as const) : []),
      ...(spec.keys ? (['newest-value-stays'] as const) : []),
      ...history.backgroundChecks,
    ]
    await check(...new Set(checks))
    check.workloads()
    note(history.summary)
  })
}
