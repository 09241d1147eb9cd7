import {UsageError} from '../base/errors.ts'
import {contractOf, DEFAULT_ENGINE, ENGINES, type EngineRef, maxNodesOf} from './index.ts'

/** `nodes` counts the brokers, and `controllers` the separate controllers; 0 is combined mode. */
export interface LayoutRequest extends EngineRef {
  nodes?: number
  controllers?: number
  /** One node may run by itself, although that is below `minNodes`. */
  standalone?: boolean
}

/** The size of a new cluster. Throws if its engine cannot run it. */
export function plannedSize(request: LayoutRequest): {brokers: number; controllers: number} {
  const most = maxNodesOf(request)
  const {engine = DEFAULT_ENGINE, nodes: brokers = Math.min(3, most), controllers = 0} = request
  const {minNodes = 1} = contractOf(request)
  if (controllers > 0 && !contractOf(request).separateControllers) {
    const able = ENGINES.filter(e => e.contract.separateControllers).map(e => e.name)
    throw new UsageError(
      `The engine ${engine} has no separate controllers. Use --engine ${able.join(', ')}, or an engine file that sets separateControllers.`,
    )
  }
  if (brokers + controllers > most) {
    const limit = `${most} ${most === 1 ? 'node' : 'nodes'}${controllers > 0 ? ', including its controllers' : ''}`
    throw new UsageError(`A new cluster of --engine ${engine} has at most ${limit}.`)
  }
  if (brokers < minNodes && !request.standalone)
    throw new UsageError(`A cluster of --engine ${engine} needs at least ${minNodes} nodes.`)
  return {brokers, controllers}
}
