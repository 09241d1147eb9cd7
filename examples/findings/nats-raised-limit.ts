// Messages that `max_msgs` has removed from a NATS stream return after a kill, if the limit was raised since.
// chronik verify examples/findings/nats-raised-limit.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-raised-limit',
    proves: 'Messages that a limit has removed stay removed after a kill.',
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
        {call: 'create the stream', args: {max_msgs: 2}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 4, bytes: 1}, round: 0},
        {call: 'update the stream', args: {max_msgs: 20}, round: 0},
      ],
    }),
)
