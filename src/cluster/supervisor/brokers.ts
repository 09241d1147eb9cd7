import {isBroker} from '../../base/contracts/layout.ts'
import type {NodeHandle} from './processes/node-handle.ts'

export function brokersAmong(nodes: readonly NodeHandle[]): NodeHandle[] {
  return nodes.filter(({config}) => isBroker(config, config.node))
}

/** Brokers, then separate controllers: a broker needs the quorum for its controlled shutdown. */
export function shutdownOrder(nodes: readonly NodeHandle[]): NodeHandle[][] {
  const brokers = brokersAmong(nodes)
  return [brokers, nodes.filter(n => !brokers.includes(n))]
}
