// dque cannot delete a segment whose last item was removed. The queue then seems empty, although later segments hold
// items.
// node examples/programs/run.mjs dque-empty-segment
import {lab} from 'chronik/lab'

export default lab(
  {name: 'dque-empty-segment', proves: 'The queue returns every acknowledged item.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('error in the deletion of an empty segment', () =>
      crashStates.check({script: 'main', call: 'unlink', file: 'queue/*.dque', fault: 'error'}),
    ),
)
