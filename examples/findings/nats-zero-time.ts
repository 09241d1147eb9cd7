// After a kill, an empty NATS stream with a `first_seq` reports a last message from the year 1754.
// chronik verify examples/findings/nats-zero-time.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-zero-time',
    proves: 'An empty stream reports the same state after a kill.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      restarts: ['kill'],
      steps: [{call: 'create the stream', args: {first_seq: 5}, round: 0}],
    }),
)
