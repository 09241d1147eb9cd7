import type {NodeView} from '../base/contracts/supervisor-protocol.ts'
import type {NodeId} from '../base/ids.ts'
import {cpuTimeOf} from '../base/io/node/cpu-time.ts'

/** Starts a measurement. The result gives the CPU time that a node's processes have used since, or 0 if unknown. */
export function measureNodeCpu(nodes: readonly Pick<NodeView, 'id' | 'pid'>[]): (node: NodeId) => number {
  const begun = new Map(nodes.flatMap(({id, pid}) => (pid === undefined ? [] : [[id, {pid, ranMs: ranMsOf(pid)}]])))
  return node => {
    const before = begun.get(node)
    return before ? Math.max(0, ranMsOf(before.pid) - before.ranMs) : 0
  }
}

function ranMsOf(pid: number): number {
  const {children = [], ranMs = 0} = cpuTimeOf(pid) ?? {}
  return children.reduce((sum, child) => sum + ranMsOf(child), ranMs)
}
