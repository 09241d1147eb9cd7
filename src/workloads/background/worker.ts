import type {NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'
import type {RecordingClient} from '../recording-client.ts'
import type {Unsupported} from '../support.ts'
import type {OperationType} from './operation-types.ts'

/** The time limit for one request. */
export const REQUEST_MS = 1_500

/** The context of one worker, with its own client and random numbers. */
export interface WorkerContext {
  client: RecordingClient
  random: Random
  unsupported: Unsupported
  /** The topic that all workers share. It has one partition. */
  log: {topic: string; partition: 0}
  /** Waits for about this many ticks. Returns false if the workload has been stopped. */
  rest(ticks: number): Promise<boolean>
  hasEnded(): boolean
  /** Reports an acknowledgement by this node, and waits for the callback of `load.after`, if there is one. */
  acknowledged(type: OperationType, by: NodeId | undefined): Promise<void>
}

/** One client of the background workload. */
export interface Worker {
  /** Resolves when the workload has been stopped. */
  run(): Promise<void>
  /** Reads what was last acknowledged. Returns false if there was no response. */
  read?(): Promise<boolean>
}

/** Recorded topic operations, each sent to the given node. They return true if they were acknowledged. */
export interface TopicAdmin {
  /** The nodes that are up. */
  nodes(): NodeId[]
  create(name: string, through: {id: NodeId}): Promise<boolean>
  addPartitions(name: string, through: {id: NodeId}, partitions: number): Promise<boolean>
  remove(name: string, through: {id: NodeId}): Promise<boolean>
}
