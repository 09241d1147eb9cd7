import {type KafkaConnection, NoResponse} from '../../protocol/client/connection.ts'
import {type Coordinator, findCoordinator} from '../../protocol/client/coordinator.ts'
import {KafkaError} from '../../protocol/kafka/errors.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, ConformanceFailure} from './client.ts'

/** The first lookup creates the internal topic. */
const FIRST_MS = 2_000
/** After a crash, the successor is elected at once, without an election timeout. */
const NEXT_MS = 1_500
const RETRY_MS = 20
/** Errors while a node is becoming the coordinator and loading its state. */
const NOT_READY: readonly number[] = [
  KafkaError.NOT_COORDINATOR,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
]

/** Read-only requests. Each returns its error code. */
const PROBES = {
  group: async (to: KafkaConnection, id: string, withinMs: number) =>
    (await to.ask(CALLS.DescribeGroups, {groups: [id]}, withinMs)).groups[0].errorCode,
  transactions: async (to: KafkaConnection, id: string, withinMs: number) =>
    (await to.ask(CALLS.DescribeTransactions, {transactionalIds: [id]}, withinMs)).transactionStates[0].errorCode,
}

type Kind = keyof typeof PROBES

/** The coordinator of a group or transactional id, once it is ready. The result is cached. */
export async function coordinatorOf(client: CheckingClient, kind: Kind, id: string): Promise<Coordinator> {
  return client.coordinators.get(`${kind} ${id}`) ?? lookUp(client, kind, id, FIRST_MS)
}

/** The successor of a coordinator that was killed. */
export function nextCoordinatorOf(client: CheckingClient, kind: Kind, id: string): Promise<Coordinator> {
  return lookUp(client, kind, id, NEXT_MS)
}

async function lookUp(client: CheckingClient, kind: Kind, id: string, limitMs: number): Promise<Coordinator> {
  const withinMs = client.limit(limitMs)
  for (const isOver = client.deadline(limitMs); !isOver(); await client.kafka.pause(RETRY_MS))
    try {
      const found = await findCoordinator(client.kafka, kind, id, withinMs)
      if (!found || NOT_READY.includes(await PROBES[kind](found.connection, id, withinMs))) continue
      client.coordinators.set(`${kind} ${id}`, found)
      return found
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
    }
  throw new ConformanceFailure(`no coordinator of ${id} for ${withinMs} ms`)
}
