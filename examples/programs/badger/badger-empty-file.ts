// Badger is killed just after it has created a memtable file, which is still empty. The next `Open` fails.
// node examples/programs/run.mjs badger-empty-file
import {lab} from 'chronik/lab'

export default lab(
  {name: 'badger-empty-file', proves: 'The store opens after a kill.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill after a memtable file is created', () =>
      crashStates.check({
        script: 'main',
        call: 'create',
        file: '*.mem',
        during: 'reopening',
        fault: 'kill',
        finding: {harm: 'exit'},
      }),
    ),
)
