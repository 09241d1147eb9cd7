// After a failed write, etcd's WAL drops the bytes but keeps them in its running CRC. The next write succeeds, and the
// WAL then fails its CRC check.
// node examples/programs/run.mjs etcd-wal-failed-write
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'etcd-wal-failed-write',
    proves: 'The WAL opens after a failed write that another has followed.',
    command: {adapter: './program -return-errors'},
  },
  ({crashStates, step}) =>
    step('error in a write to the WAL', () =>
      crashStates.check({script: 'main', call: 'write', file: 'wal/*.wal', during: 'writes', fault: 'error'}),
    ),
)
