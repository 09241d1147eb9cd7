// After an update of `first_seq`, an empty NATS stream lists sequence 0 as deleted, until a restart.
// chronik verify examples/findings/nats-sequence-zero.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-sequence-zero',
    proves: 'An empty stream lists the same deleted sequences after a restart.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      restarts: ['stop'],
      steps: [
        {call: 'create the stream', args: {}, round: 0},
        {call: 'update the stream', args: {first_seq: 5}, round: 0},
      ],
    }),
)
