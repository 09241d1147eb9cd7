// Decides whether a cluster has enough nodes for a lab, before the cluster is started or locked.

import {lacksOfSize, unmetNeed} from '../../base/contracts/capabilities.ts'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {nodeNames} from '../../base/node-names.ts'
import {type Judgement, notApplicable, notOffered} from '../../checks/verdict.ts'
import {connect} from '../../cluster/supervisor/registry.ts'
import {contractOf} from '../../engines/index.ts'
import type {Lab} from '../../lab/api.ts'
import type {NumberedVerdict} from '../../lab/results.ts'
import {emit} from '../hosting.ts'
import type {HostedRun} from '../resolved-run.ts'
import {type ClusterSize, scratchSize, tooFewNodes} from '../suites.ts'

/** The judgement for a cluster that is too small for the lab; undefined if it is large enough. */
export async function whyTooSmall(run: HostedRun, lab: Lab): Promise<Judgement | undefined> {
  const size = await sizeOf(run, lab)
  const tooFew = tooFewNodes(lab.about, size)
  if (tooFew) return notApplicable(tooFew)
  const unmet = unmetNeed(lacksOfSize(size.nodes, size.controllers), lab.about.needs)
  return unmet && notOffered(unmet)
}

/** Emits the only step of a lab for which the cluster is too small. */
export function reportTooFewNodes(title: string, judgement: Judgement): void {
  const verdict: NumberedVerdict = {
    check: 'lab-assertion',
    title: 'the cluster has enough nodes',
    number: '1.1',
    again: '',
    ...judgement,
  }
  emit({say: 'step', number: 1, title})
  emit({say: 'verdict', step: 1, verdict})
  const step = {number: 1, title, result: verdict.result, tookMs: 0, note: '', checks: [verdict]}
  emit({say: 'stepDone', step})
}

async function sizeOf(run: HostedRun, lab: Lab): Promise<ClusterSize> {
  if (!run.cluster) return scratchSize(lab.about, contractOf(run), run.request)
  const client = await connect(run.cluster, run.who)
  try {
    const {attached, cluster, nodes, controllers} = await client.snapshot()
    const down = nodes.flatMap(n => (attached && n.state !== 'up' ? n.id : []))
    if (down.length > 0) {
      const message = `Suites need every broker of ${cluster} to be up, or one more fault could stop it. Not up: ${nodeNames(down)}.`
      throw new ChronikError('CHRONIK_NOT_UP', EXIT.labState, message, {
        next: `chronik heal --start${run.cluster.here ?? ''}`,
      })
    }
    const observers = nodes.filter(n => n.observer).length
    if (controllers) return {nodes: nodes.length - controllers.length, controllers: controllers.length}
    if (observers === 0 || attached?.separateControllers) return {nodes: nodes.length, controllers: 0}
    throw new UsageError(`Suites require every node to be a voter; ${cluster} has ${observers} observers.`)
  } finally {
    client.close()
  }
}
