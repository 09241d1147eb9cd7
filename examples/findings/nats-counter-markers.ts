// NATS creates a counter stream with delete markers, but does not load it after a restart.
// chronik verify examples/findings/nats-counter-markers.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

const HOUR_NS = 3_600e9

export default lab(
  {
    name: 'nats-counter-markers',
    proves: 'A stream that was created survives a restart.',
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
        {call: 'create the stream', args: {allow_msg_counter: true, subject_delete_marker_ttl: HOUR_NS}, round: 0},
      ],
    }),
)
