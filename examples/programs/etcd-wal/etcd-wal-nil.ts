// If the fsync of the parent directory fails, `wal.Create` of etcd returns neither a WAL nor an error. Its caller
// panics at the first use.
// node examples/programs/run.mjs etcd-wal-nil
import {lab} from 'chronik/lab'

export default lab(
  {name: 'etcd-wal-nil', proves: 'A failed fsync is reported as an error.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('error in the fsync of the parent directory', () =>
      crashStates.check({
        script: 'main',
        call: 'fsync',
        file: 'data',
        during: 'the creation of the store',
        fault: 'error',
      }),
    ),
)
