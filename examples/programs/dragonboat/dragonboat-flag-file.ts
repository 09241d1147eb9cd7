// dragonboat is killed in its first start, when `dragonboat.ds` exists but is still empty. From then on, `NewNodeHost`
// returns neither a host nor an error, and its caller panics.
// node examples/programs/run.mjs dragonboat-flag-file
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'dragonboat-flag-file',
    proves: 'A replica starts after a kill in its first start.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('kill after dragonboat.ds is created', () =>
      crashStates.check({
        script: 'main',
        call: 'create',
        file: 'dragonboat.ds',
        fault: 'kill',
        finding: {harm: 'exit', occurrence: 0},
      }),
    ),
)
