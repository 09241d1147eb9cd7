// fjall is killed after it has created the journal of a new store, and before its `version` file. Every later open
// tries to create the journal again, and fails.
// node examples/programs/run.mjs fjall-first-open
import {lab} from 'chronik/lab'

export default lab(
  {name: 'fjall-first-open', proves: 'A new store opens after a kill.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill after the first journal is created', () =>
      crashStates.check({
        script: 'main',
        call: 'create',
        file: '*.jnl',
        during: 'the creation of the store',
        fault: 'kill',
      }),
    ),
)
