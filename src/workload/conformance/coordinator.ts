import {type KafkaConnection, NoResponse} from '../../client/connection.ts'
import {type Coordinator, findCoordinator} from '../../client/coordinator.ts'
import {KafkaError} from '../../formats/kafka/errors.ts'
import {CALLS} from './calls.ts'
import {type CheckingClient, Wrong} from './client.ts'

/** The first one that is asked for makes a topic. */
const FIRST_MS = 2_000
/** The next one after a death is elected at once, and not after an election timeout. */
const NEXT_MS = 1_500
const AGAIN_MS = 20
/** What a node says until it has become the coordinator, and has read what the one before has written. */
const NOT_YET: readonly number[] = [
  KafkaError.NOT_COORDINATOR,
  KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
  KafkaError.COORDINATOR_NOT_AVAILABLE,
]

/** A question that changes nothing. Returns the error. */
const PROBES = {
  group: async (to: KafkaConnection, id: string, withinMs: number) =>
    (await to.ask(CALLS.DescribeGroups, {groups: [id]}, withinMs)).groups[0].errorCode,
  transactions: async (to: KafkaConnection, id: string, withinMs: number) =>
    (await to.ask(CALLS.DescribeTransactions, {transactionalIds: [id]}, withinMs)).transactionStates[0].errorCode,
}

type Kind = keyof typeof PROBES

/** The coordinator of a group or of a transactional id, once it answers. It is looked for once. */
export async function coordinatorOf(client: CheckingClient, kind: Kind, id: string): Promise<Coordinator> {
  return client.coordinators.get(`${kind} ${id}`) ?? lookFor(client, kind, id, FIRST_MS)
}

/** The successor of a coordinator that was killed. */
export function nextCoordinatorOf(client: CheckingClient, kind: Kind, id: string): Promise<Coordinator> {
  return lookFor(client, kind, id, NEXT_MS)
}

async function lookFor(client: CheckingClient, kind: Kind, id: string, limitMs: number): Promise<Coordinator> {
  const withinMs = client.limit(limitMs)
  for (const isOver = client.deadline(limitMs); !isOver(); await client.kafka.pause(AGAIN_MS))
    try {
      const found = await findCoordinator(client.kafka, kind, id, withinMs)
      if (!found || NOT_YET.includes(await PROBES[kind](found.connection, id, withinMs))) continue
      client.coordinators.set(`${kind} ${id}`, found)
      return found
    } catch (error) {
      if (!(error instanceof NoResponse)) throw error
    }
  throw new Wrong(`no coordinator of ${id} for ${withinMs} ms`)
}
