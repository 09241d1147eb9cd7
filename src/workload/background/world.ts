import type {NodeId} from '../../base/ids.ts'
import type {Random} from '../../base/random.ts'
import type {KafkaCluster} from '../../client/metadata.ts'
import type {Deed} from '../../verify/lab/api.ts'
import type {HistoryFile} from '../history-file.ts'

/** How long one answer may take, ms. */
export const ANSWER_MS = 1_500

/** What one user in the crowd has to work with. */
export interface UserWorld {
  history: HistoryFile
  /** A client that nobody else uses. */
  client: KafkaCluster
  /** Numbers that nobody else draws from. */
  random: Random
  /** The topic that the users share; it has one partition. */
  topic: string
  /** Waits for about so many paces. False: the load has ended. */
  rest(paces: number): Promise<boolean>
  hasEnded(): boolean
  /** This node has just acknowledged it. Settles when the lab that was waiting for that has done what it wanted to. */
  acknowledged(deed: Deed, by: NodeId | undefined): Promise<void>
}

/** Somebody who uses the cluster while a lab breaks it. */
export interface User {
  /** Settles when the load has ended. */
  work(): Promise<void>
  /** Asks for what was last acknowledged. False: there was no answer. */
  look?(): Promise<boolean>
}
