// A message that `max_msgs_per_subject` has removed from a NATS stream returns after a kill, if its successor was
// deleted.
// chronik verify examples/findings/nats-returned-message.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-returned-message',
    proves: 'A message that a limit has removed stays removed after a kill.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      restarts: ['kill'],
      steps: [
        {call: 'create the stream', args: {max_msgs_per_subject: 1}, round: 0},
        {call: 'publish', args: {subject: '{stream}.b', count: 1, bytes: 1}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 2, bytes: 1}, round: 0},
        {call: 'delete a message', args: {seq: 3}, round: 0},
      ],
    }),
)
