import {defaultRaftParts} from '../raft/parts.ts'
import type {RaftParts} from '../raft/types.ts'
import {defaultWalParts, type WalParts} from '../wal/parts.ts'
import {defaultGroupRules, type GroupRules} from './group/rules.ts'
import {type CoordinatorRules, defaultCoordinatorRules} from './kafka/coordinator/rules.ts'
import {defaultMetadataRules, type MetadataRules} from './metadata/rules.ts'
import {defaultPartitionRules, type PartitionRules} from './partition/rules.ts'

/**
 * Everything in a broker that a planted bug may replace: plain functions, each defined where it is used. The production
 * node does not know of the planted bugs.
 */
export interface BrokerParts {
  raft: RaftParts
  wal: WalParts
  group: GroupRules
  partition: PartitionRules
  metadata: MetadataRules
  coordinator: CoordinatorRules
}

export const defaultBrokerParts: BrokerParts = {
  raft: defaultRaftParts,
  wal: defaultWalParts,
  group: defaultGroupRules,
  partition: defaultPartitionRules,
  metadata: defaultMetadataRules,
  coordinator: defaultCoordinatorRules,
}
