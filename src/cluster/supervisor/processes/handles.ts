import type {NodeConfig} from '../../../base/contracts/node-config.ts'
import type {AttachedEngine, Engine, EngineCluster} from '../../../engines/engine.ts'
import {AttachedHandle} from '../attached/attached-handle.ts'
import type {NodeEvents, NodeHandle} from './node-handle.ts'
import {ProcessHandle} from './process-handle.ts'
import type {ProcessList} from './process-list.ts'

/** The handle of a managed or attached node. */
export function handleOf(
  dir: string,
  config: NodeConfig,
  {engine, cluster}: {engine: Engine | AttachedEngine; cluster: EngineCluster},
  processes: ProcessList,
  events: NodeEvents,
): NodeHandle {
  // Only managed nodes have anything to prepare.
  if ('launch' in engine) return new ProcessHandle(dir, config, {engine, cluster}, processes, events)
  return new AttachedHandle(config, {engine, cluster}, events)
}
