// raft-wal seals its last segment when an append fills it, or before a truncation. It is killed before it has recorded
// the next segment, and every later append fails.
// node examples/programs/run.mjs raft-wal-sealed-tail
import {lab} from 'chronik/lab'

export default lab(
  {name: 'raft-wal-sealed-tail', proves: 'The log takes appends after a kill.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill after a segment is sealed', () =>
      crashStates.check({
        script: 'main',
        call: 'fsync',
        file: '*.wal',
        during: 'writes',
        fault: 'kill',
        finding: {harm: 'unavailable', between: ['write *.wal', 'write wal-meta.db']},
      }),
    ),
)
