// After a change to interest retention, NATS keeps a message that its only consumer has received, until a restart.
// chronik verify examples/findings/nats-late-interest.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-late-interest',
    proves: 'An interest stream has the same messages after a restart.',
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
        {call: 'create or update a consumer', args: {consumer: 'x', ack_policy: 'none'}, round: 0},
        {call: 'update the stream', args: {retention: 'interest'}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
        {call: 'pull', args: {consumer: 'x', acks: ['']}, round: 0},
      ],
    }),
)
