// Messages that a purge with `keep` has removed from a NATS stream return after a kill.
// chronik verify examples/findings/nats-returned-purge.ts -e nats@2.11.1
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-returned-purge',
    proves: 'Purged messages stay removed after a kill.',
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
        {call: 'create the stream', args: {}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 3, bytes: 1}, round: 0},
        {call: 'purge', args: {keep: 1}, round: 0},
      ],
    }),
)
