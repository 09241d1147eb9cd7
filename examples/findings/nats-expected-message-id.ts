// A replicated NATS stream refuses a message with a wrong `Nats-Expected-Last-Msg-Id`, and then stops on every replica.
// chronik verify examples/findings/nats-expected-message-id.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-expected-message-id',
    proves: 'A stream goes on after it has refused a message.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 3,
      settings: {},
      restarts: ['kill'],
      steps: [
        {call: 'create the stream', args: {}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1, 'Nats-Msg-Id': 'm1'}, round: 0},
        {
          call: 'publish',
          args: {subject: '{stream}.a', count: 1, bytes: 1, 'Nats-Expected-Last-Msg-Id': 'm2'},
          round: 0,
        },
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
      ],
    }),
)
