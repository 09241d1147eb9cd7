// A write to the binlog of beanstalkd fails. It stops logging, and goes on acknowledging jobs, which a restart loses.
// node examples/programs/run.mjs beanstalkd-io-errors
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'beanstalkd-io-errors',
    proves: 'An acknowledged job survives an earlier failed write.',
    cluster: {nodes: 1},
    damages: true,
  },
  ({crashStates, step}) =>
    step('error in a write to the binlog', () =>
      crashStates.check({script: 'main', call: 'write', file: 'binlog.*', during: 'writes', fault: 'error'}),
    ),
)
