// A NATS mirror does not load after a restart, because the `max_msg_size` of its origin was raised above its own.
// chronik verify examples/findings/nats-mirror-size.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-mirror-size',
    proves: 'A mirror survives a restart after an update of its origin.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 1,
      settings: {},
      // The mirror fails only if its origin has loaded first, which is a race at each start.
      restarts: ['stop', 'stop', 'stop', 'stop'],
      steps: [
        {call: 'create the stream', args: {max_msg_size: 500}, round: 0},
        {call: 'create a copy', args: {as: 'mirror', link: {}, max_msg_size: 500}, round: 0},
        {call: 'update the stream', args: {max_msg_size: 20_000}, round: 0},
      ],
    }),
)
