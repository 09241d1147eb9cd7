// A follower that is far behind gets a snapshot, so that all of Raft's events can happen.
import {raftServer, state} from './definition.ts'

export default raftServer({state}, {snapshotLag: 50})
