// beanstalkd writes one record of its binlog in several calls. A kill between them leaves a job of zeros.
// node examples/programs/run.mjs beanstalkd-binlog
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'beanstalkd-binlog',
    proves: 'The queue has no invented jobs after a kill.',
    cluster: {nodes: 1},
    damages: true,
  },
  ({crashStates, step}) =>
    step('kill between the writes of one record', () =>
      crashStates.check({script: 'main', call: 'write', file: 'binlog.*', during: 'writes', fault: 'kill'}),
    ),
)
