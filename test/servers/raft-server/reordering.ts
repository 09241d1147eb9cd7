// Some mistakes do harm only if messages overtake each other, or if a follower needs several to catch up.
import {raftServer, state} from './definition.ts'
import {disk} from './disk.ts'

export default raftServer({state, disk}, {connectionsPerPeer: 4, entriesPerMessage: 32})
