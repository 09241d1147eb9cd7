// The nodes report only their role and term, as some Raft libraries do.
import type {RaftState} from 'chronik/engine'
import {raftServer, state} from './definition.ts'

export default raftServer({
  async state(...args: Parameters<typeof state>): Promise<RaftState> {
    const {role, term} = await state(...args)
    return {role, term}
  },
})
