// A kill during a rotation of etcd's WAL leaves a header in `0.tmp`. The next rotation writes a shorter header over it,
// and the rest of the old one then fails the CRC check.
// node examples/programs/run.mjs etcd-wal-stale-header
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'etcd-wal-stale-header',
    proves: 'The WAL opens after a kill during a rotation.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('a kill in each of two rotations', () =>
      crashStates.check({
        script: 'main',
        call: 'rename',
        file: 'wal/*.wal',
        during: 'writes after recovery',
        fault: 'kill',
        finding: {harm: 'exit', after: {call: 'write', file: 'wal/*.tmp', during: 'writes', fault: 'kill'}},
      }),
    ),
)
