// Pebble cannot list its directory while it opens a store. `Open` panics, instead of returning the error.
// node examples/programs/run.mjs pebble-failed-listing
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'pebble-failed-listing',
    proves: 'The store returns an error if it cannot list its directory.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('failed open of the directory', () =>
      crashStates.check({script: 'main', call: 'open', file: 'data', during: 'reopening', fault: 'error'}),
    ),
)
