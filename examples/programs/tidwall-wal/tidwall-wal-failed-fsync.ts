// An fsync of tidwall/wal fails, and it acknowledges later entries behind the one that was not written. A power loss
// then leaves a hole in the log.
// node examples/programs/run.mjs tidwall-wal-failed-fsync
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'tidwall-wal-failed-fsync',
    proves: 'An acknowledged entry survives a failed fsync and a power loss.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('error in an fsync, then a power loss', () =>
      crashStates.check({script: 'main', call: 'fsync', file: '*', during: 'writes', fault: 'error'}),
    ),
)
