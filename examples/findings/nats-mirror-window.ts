// NATS accepts a `duplicate_window` for a mirror, and clears it at the next start.
// chronik verify examples/findings/nats-mirror-window.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

const HOUR_NS = 3_600e9

export default lab(
  {
    name: 'nats-mirror-window',
    proves: 'A mirror has the same configuration after a restart.',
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
        {call: 'create a copy', args: {as: 'mirror', link: {}, duplicate_window: HOUR_NS}, round: 0},
      ],
    }),
)
