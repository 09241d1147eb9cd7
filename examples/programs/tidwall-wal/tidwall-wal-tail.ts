// A power loss leaves zeros in place of an append to tidwall/wal. Its entries have no checksums, so each zero is read
// as an empty entry.
// node examples/programs/run.mjs tidwall-wal-tail
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'tidwall-wal-tail',
    proves: 'The log has no invented entries after a power loss.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('power loss during an append', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: '*',
        during: 'writes',
        fault: 'power-loss',
        finding: {harm: 'wrong-data', variant: 'zeroed'},
      }),
    ),
)
