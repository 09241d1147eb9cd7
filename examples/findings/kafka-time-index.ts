// A power loss discards the last entry of a rolled segment's time index. Apache Kafka then deletes the segment,
// although its records were fsynced.
// chronik verify examples/findings/kafka-time-index.ts -e kafka@4.4.0 --set flush.messages=1
import {lab} from 'chronik/lab'

const file = 'crash-states-*/*.timeindex'

export default lab(
  {
    name: 'kafka-time-index',
    proves: 'Fsynced records survive the loss of an index.',
    cluster: {nodes: 1},
    damages: true,
    skipsIdleTime: true,
  },
  ({crashStates, step}) =>
    step('power loss after a roll', () =>
      crashStates.check({file, fault: 'power-loss', finding: {harm: 'loss', lost: `write ${file}`, variant: 'site'}}),
    ),
)
