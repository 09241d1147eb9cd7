// pogreb removes its lock file at `Close`, which tells the next `Open` that the index is intact. The index was not
// fsynced, so a power loss removes keys.
// node examples/programs/run.mjs pogreb-index
import {lab} from 'chronik/lab'

export default lab(
  {name: 'pogreb-index', proves: 'An acknowledged write survives a power loss.', command: {adapter: './program'}},
  ({crashStates, step}) =>
    step('power loss after the lock file is removed', () =>
      crashStates.check({script: 'main', call: 'unlink', file: 'lock', during: 'reopening', fault: 'power-loss'}),
    ),
)
