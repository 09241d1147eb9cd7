// dque writes the length of an item and its data separately. After a kill in between, the queue does not open.
// node examples/programs/run.mjs dque-torn-item
import {lab} from 'chronik/lab'

export default lab(
  {name: 'dque-torn-item', proves: 'The queue opens after a kill.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('kill between the writes of one item', () =>
      crashStates.check({
        script: 'main',
        call: 'write',
        file: 'queue/*.dque',
        during: 'writes',
        fault: 'kill',
        finding: {harm: 'exit', occurrence: 0},
      }),
    ),
)
