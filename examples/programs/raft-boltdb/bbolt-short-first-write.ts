// A full disk cuts short the write with which bbolt creates its database. Every later `Open` ends the process with
// SIGBUS.
// node examples/programs/run.mjs bbolt-short-first-write
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'bbolt-short-first-write',
    proves: 'The store opens after its creation has met a full disk.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('short first write of the database', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'raft.db',
        during: 'the creation of the store',
        fault: 'error',
        finding: {harm: 'exit', occurrence: 0},
      }),
    ),
)
