// The nodes say only whether they lead, and their disks can be read.
import {raftServer, state} from './definition.ts'
import {disk} from './disk.ts'

export default raftServer({
  isLeader: async (...args: Parameters<typeof state>): Promise<boolean> => (await state(...args)).role === 'leader',
  disk,
})
