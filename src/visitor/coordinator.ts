import {type KafkaConnection, Unanswered} from '../client/connection.ts'
import {type Coordinator, findCoordinator} from '../client/coordinator.ts'
import {KafkaError} from '../formats/kafka/errors.ts'
import {type Asker, Wrong} from './asker.ts'
import {CALLS} from './calls.ts'

/** The first one that is asked for makes a topic; the next one after a death is elected. */
const FOUND_MS = 2_000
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

/** The coordinator of a group or of a transactional id, once it answers. */
export async function coordinatorOf(asker: Asker, kind: keyof typeof PROBES, id: string): Promise<Coordinator> {
  const withinMs = asker.limit(FOUND_MS)
  for (const isOver = asker.deadline(FOUND_MS); !isOver(); await asker.kafka.pause(AGAIN_MS))
    try {
      const found = await findCoordinator(asker.kafka, kind, id, withinMs)
      if (found && !NOT_YET.includes(await PROBES[kind](found.connection, id, withinMs))) return found
    } catch (error) {
      if (!(error instanceof Unanswered)) throw error
    }
  throw new Wrong(`no coordinator of ${id} for ${withinMs} ms`)
}
