// A node of seaweedfs/raft without peers commits entries without an fsync of its log. A power loss removes acknowledged
// writes.
// node examples/programs/run.mjs seaweedfs-raft-single-node
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'seaweedfs-raft-single-node',
    proves: 'An acknowledged write survives a power loss.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('power loss after a write to the log', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'log',
        during: 'writes',
        fault: 'power-loss',
        finding: {harm: 'loss', lost: 'write log'},
      }),
    ),
)
