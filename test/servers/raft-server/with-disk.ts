// The reader is the example of docs/raft-program.md.
import {raftServer, state} from './definition.ts'
import {disk} from './disk.ts'

export default raftServer({state, disk})
