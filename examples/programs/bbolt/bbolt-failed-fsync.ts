// bbolt goes on after a failed fdatasync of its meta page, and reuses pages that the meta page on the disk still needs.
// After a power loss, `Open` panics.
// node examples/programs/run.mjs bbolt-failed-fsync
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'bbolt-failed-fsync',
    proves: 'The store opens after a failed fdatasync, further writes and a power loss.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('failed fdatasync of the database', () =>
      crashStates.check({
        script: 'main',
        call: 'fdatasync',
        file: 'bolt.db',
        during: 'writes',
        fault: 'error',
        finding: {harm: 'exit'},
      }),
    ),
)
