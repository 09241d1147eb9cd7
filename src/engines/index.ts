import {ChronikError, EXIT} from '../base/errors.ts'
import type {EngineContract, EngineName} from '../contracts/engine.ts'
import type {LogClientFactory} from '../contracts/log-client.ts'
import type {ClusterSnapshot} from '../contracts/supervisor-protocol.ts'
import {attachedContract} from './attached/contract.ts'
import {chronikServer} from './chronik-server/index.ts'
import {embedded} from './embedded.ts'
import type {Engine} from './engine.ts'
import {kafka} from './kafka/index.ts'

/** Every engine, in the order in which they are listed. */
export const ENGINES: readonly Engine[] = [embedded, kafka, chronikServer]

export const ENGINE_NAMES: readonly EngineName[] = ENGINES.map(e => e.name)

export function engineNamed(name: string): Engine {
  const found = ENGINES.find(e => e.name === name)
  if (found) return found
  throw new ChronikError('CHRONIK_NO_ENGINE', EXIT.usage, `No engine "${name}". There is: ${ENGINE_NAMES.join(', ')}`, {
    next: 'chronik engine ls',
  })
}

/** The contract for the nodes of a cluster. For an attached cluster it depends on what its nodes run. */
export function contractOf(cluster: {engine: string; runs?: EngineName}): EngineContract {
  return cluster.engine === 'attached' ? attachedContract(cluster.runs) : engineNamed(cluster.engine).contract
}

/** The engine's own client for a cluster; undefined if its clients speak Kafka's protocol. */
export async function logClientOf(cluster: ClusterSnapshot): Promise<LogClientFactory | undefined> {
  return cluster.attached ? undefined : engineNamed(cluster.engine).client
}
