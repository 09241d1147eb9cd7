// After a restart, a sealed NATS stream with delete markers permits purges and rollups again.
// chronik verify examples/findings/nats-sealed-markers.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

const HOUR_NS = 3_600e9

export default lab(
  {
    name: 'nats-sealed-markers',
    proves: 'A sealed stream has the same configuration after a restart.',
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
        {call: 'create the stream', args: {subject_delete_marker_ttl: HOUR_NS}, round: 0},
        {call: 'update the stream', args: {sealed: true}, round: 0},
      ],
    }),
)
