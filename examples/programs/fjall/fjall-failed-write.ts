// A write to the journal of fjall fails in the middle of a batch, and later batches are appended behind that part. The
// next recovery discards them.
// node examples/programs/run.mjs fjall-failed-write
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'fjall-failed-write',
    proves: 'An acknowledged write survives an earlier failed write.',
    command: {adapter: './program'},
  },
  ({crashStates, step}) =>
    step('error in a write to the journal', () =>
      crashStates.check({script: 'main', call: 'write', file: '*.jnl', during: 'writes', fault: 'error'}),
    ),
)
