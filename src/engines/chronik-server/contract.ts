import {METADATA_GROUP} from '../../base/ids.ts'
import type {Definition} from '../defined/definition.ts'

/** What chronik-server claims. The embedded broker has the same log messages, metadata group and record framing. */
export const contract: Pick<Definition, 'metadataGroup' | 'disk' | 'durability' | 'rules' | 'quirks'> = {
  metadataGroup: METADATA_GROUP,
  disk: 'chronik-wal',
  durability: {acknowledged: 'fsynced'},
  rules: {leaderWithinMs: 10_000, brokersStandAlone: true, catchesUpByIsr: false, loadAcks: '1'},
  quirks: {
    acknowledged: 'synced on the leader for acks=1, on the in-sync replicas for acks=all',
    lacks: {'partition-raft': 'partitions are not Raft groups', damage: 'the engine has no `damage`'},
    cannot: {
      'client-links': 'chronik-server 2.5.0 advertises its listening port, so clients bypass the proxy',
      members: 'chronik cannot change the members of a chronik-server cluster',
    },
  },
}
