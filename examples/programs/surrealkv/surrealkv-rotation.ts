// A write to surrealkv does not fit its memtable, and causes a rotation. A kill after the old WAL is deleted loses that
// write.
// node examples/programs/run.mjs surrealkv-rotation
import {lab} from 'chronik/lab'

export default lab(
  {name: 'surrealkv-rotation', proves: 'An acknowledged write survives a kill.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill after a rotation', () =>
      crashStates.check({script: 'many writes', call: 'unlink', file: 'wal/*.wal', fault: 'kill'}),
    ),
)
