// An fsync fails in the first `Open` of raft-wal, and the power fails after a second one. The log then does
// not open, because its first segment exists.
// node examples/programs/run.mjs raft-wal-first-segment
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'raft-wal-first-segment',
    proves: 'A new log opens after a failed fsync and a power loss.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('error in an fsync of the first Open, then a power loss', () =>
      crashStates.check({
        script: 'main',
        call: 'fsync',
        file: '*.wal',
        during: 'writes after recovery',
        fault: 'power-loss',
        finding: {
          harm: 'exit',
          variant: 'nothing',
          between: ['write *.wal', ''],
          after: {
            call: 'fdatasync',
            file: 'wal-meta.db',
            during: 'the creation of the store',
            fault: 'error',
            finding: {harm: 'exit', between: ['write wal-meta.db', 'create *.wal'], occurrence: 1},
          },
        },
      }),
    ),
)
