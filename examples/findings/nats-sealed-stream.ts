// A sealed NATS stream that allows message schedules does not load after a restart.
// chronik verify examples/findings/nats-sealed-stream.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-sealed-stream',
    proves: 'A sealed stream survives a restart.',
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
        {call: 'create the stream', args: {allow_msg_schedules: true}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
        {call: 'update the stream', args: {sealed: true}, round: 0},
      ],
    }),
)
