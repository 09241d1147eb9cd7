// The last step of a lab that its deadline has stopped between two steps.
import {HISTORY_CHECKS, TRANSACTION_CHECKS} from '../judge/check-groups.ts'
import {restoreCluster} from '../lab/continue-on-failure.ts'
import type {LabRun} from '../lab/lab-run.ts'
import type {LabLoad} from '../lab/load.ts'

/** Heals the cluster, and reads back and checks what the load has written. */
export async function finalRead(context: LabRun, load: LabLoad): Promise<void> {
  const {spec} = load
  if (!spec || load.isReadBack) return
  const {check, cluster, note, step} = context
  await step({title: 'every acknowledged write', needsLeader: false, isFinalRead: true}, async () => {
    await restoreCluster(cluster)
    const history = await load.stop()
    const checks = [
      ...HISTORY_CHECKS,
      ...(spec.transactions ? TRANSACTION_CHECKS : []),
      ...(spec.keys ? (['newest-value-stays'] as const) : []),
      ...history.backgroundChecks,
    ]
    await check(...new Set(checks))
    check.workloads()
    note(history.summary)
  })
}
