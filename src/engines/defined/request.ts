import type {NodeConfig} from '../../base/contracts/node-config.ts'
import {ChronikError, EXIT} from '../../base/errors.ts'
import {within} from '../../base/io/node/within.ts'
import type {EngineNode} from '../api.ts'
import type {EngineCluster} from '../engine.ts'
import type {Definition} from './definition.ts'
import {nodeOf} from './node.ts'

export type Send<T> = (node: EngineNode<string>, options: {signal: AbortSignal}) => T | Promise<T>

/** Calls a function of a definition that sends a request to a running node, and aborts it after `withinMs`. */
export async function request<T>(
  {definition, cluster, withinMs}: {definition: Definition; cluster: EngineCluster; withinMs: number},
  to: NodeConfig,
  send: Send<T>,
): Promise<T> {
  const abort = new AbortController()
  const sent = async (): Promise<{result: T}> => ({
    result: await send(nodeOf(definition, to, cluster), {signal: abort.signal}),
  })
  const done = await within(sent(), withinMs)
  if (done) return done.result
  abort.abort()
  throw new ChronikError('CHRONIK_TIMEOUT', EXIT.unknown, `n${to.node} did not respond within ${withinMs / 1_000} s`)
}
