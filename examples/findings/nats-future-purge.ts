// After a kill, a replicated NATS stream lacks messages that were published after a purge up to a future sequence.
// chronik verify examples/findings/nats-future-purge.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-future-purge',
    proves: 'A purge removes no later message, also after a restart.',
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
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
        {call: 'purge', args: {filter: '{stream}.a', seq: 1000}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 3, bytes: 1}, round: 0},
      ],
    }),
)
