// A filtered NATS consumer counts a message that a rollup has removed as pending, until a restart.
// chronik verify examples/findings/nats-rollup-pending.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-rollup-pending',
    proves: 'A consumer has the same number of pending messages after a restart.',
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
        {call: 'create the stream', args: {allow_rollup_hdrs: true}, round: 0},
        {call: 'create or update a consumer', args: {consumer: 'x', filter_subject: '{stream}.a'}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 2, bytes: 1, 'Nats-Rollup': 'all'}, round: 0},
        {call: 'publish', args: {subject: '{stream}.b', count: 1, bytes: 1, 'Nats-Rollup': 'all'}, round: 0},
      ],
    }),
)
