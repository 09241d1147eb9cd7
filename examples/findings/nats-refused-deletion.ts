// After a kill, a replicated NATS stream lacks a message whose deletion was refused before it existed.
// chronik verify examples/findings/nats-refused-deletion.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-refused-deletion',
    proves: 'A deletion that was refused has no effect, also after a restart.',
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
        {call: 'delete a message', args: {seq: 2}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 3, bytes: 1}, round: 0},
      ],
    }),
)
