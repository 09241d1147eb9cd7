// The nodes of a traced cluster, each started without its peers: in the engine's own way, or else as usual.

import type {LoneRecovery} from '../../../../../base/contracts/lone-node.ts'
import type {NodeId} from '../../../../../base/ids.ts'
import {invariant} from '../../../../../base/invariant.ts'
import {timeoutClock} from '../../../../../base/io/node/timeout-clock.ts'
import {nodeConfigs} from '../../../../../cluster/supervisor/files/plan.ts'
import {readSpec} from '../../../../../cluster/supervisor/files/spec.ts'
import {writeImage} from '../../../../../disk/power-loss/states/image-files.ts'
import type {EngineNode} from '../../../../../engines/api.ts'
import {nodeOf} from '../../../../../engines/defined/node.ts'
import {engineOf} from '../../../../../engines/index.ts'
import type {LoneNodes} from '../../../subject.ts'
import type {TracedCluster} from '../traced-cluster.ts'
import {ProcessRunner} from './process-runner.ts'
import {SupervisedNodes} from './supervised.ts'

/** A start may take so many times as long as the slowest one so far, within these bounds. */
const TIME_LIMIT = {factor: 4, minMs: 4_000, maxMs: 60_000}

export interface ClosableLoneNodes extends LoneNodes {
  close?(): Promise<void>
}

/** Undefined: the engine has no way of its own, and the cluster has one node or needs a quorum to start. */
export async function loneNodesOf(cluster: TracedCluster, signal: AbortSignal): Promise<ClosableLoneNodes | undefined> {
  const {dir} = cluster.lab.snapshot()
  const spec = readSpec(dir)
  invariant(spec !== undefined, 'a temporary cluster has a specification', {dir})
  const engine = await engineOf(spec)
  const options = spec.engineOptions ?? {}
  const {definition, contract, loneLaunch} = engine
  const configs = nodeConfigs(dir, spec, dir)
  const configOf = (id: NodeId): (typeof configs)[number] => configs.filter(({node}) => node === id)[0]
  const engineNode =
    definition && ((id: NodeId): EngineNode<string> => nodeOf(definition, configOf(id), {dir, options}))
  const runner =
    definition?.alone && loneLaunch
      ? new ProcessRunner(definition.alone, loneLaunch, dir)
      : engineNode && (await definition.loneRunner?.(engineNode(configs[0].node)))
  if (!runner || !engineNode)
    return configs.length > 1 && !contract.rules.acksFromIsr ? new SupervisedNodes(cluster, engine) : undefined
  let slowestMs: number | undefined
  return {
    async recover(node, disk): Promise<LoneRecovery> {
      signal.throwIfAborted()
      for (const {id, dataDir, restored} of cluster.nodes) if (id === node) writeImage(disk, dataDir, restored)
      const {factor, minMs, maxMs} = TIME_LIMIT
      const limit = new AbortController()
      const beganMs = performance.now()
      const abort = (): void => limit.abort()
      const cancel = timeoutClock.after(Math.min(maxMs, Math.max(minMs, factor * (slowestMs ?? maxMs))), abort)
      signal.addEventListener('abort', abort)
      try {
        const recovery = await runner.recover(engineNode(node), {signal: limit.signal})
        signal.throwIfAborted()
        if (recovery.result === 'recovered') slowestMs = Math.max(slowestMs ?? 0, timeoutClock.countedSince(beganMs))
        return recovery
      } finally {
        cancel()
        signal.removeEventListener('abort', abort)
      }
    },
    close: () => runner.close(),
  }
}
