// The server sends snapshots, although this file declares that it does not.
import {raftServer, state} from './definition.ts'

export default raftServer({state, rules: {sendsSnapshots: false, leaderWithinMs: 5_000}}, {snapshotLag: 50})
