// After a kill, a NATS stream reports messages as lost that `max_bytes` had removed.
// chronik verify examples/findings/nats-reported-loss.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-reported-loss',
    proves: 'A stream reports no loss after a kill.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      restarts: ['stop', 'kill'],
      steps: [
        {call: 'create the stream', args: {max_bytes: 100_000}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
        // These messages displace the first block, which the index of the clean stop still names.
        {call: 'publish', args: {subject: '{stream}.a', count: 10, bytes: 20_000}, round: 1},
      ],
    }),
)
