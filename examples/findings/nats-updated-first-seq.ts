// A clean restart deletes the messages of a NATS stream whose `first_seq` was raised above its first message.
// chronik verify examples/findings/nats-updated-first-seq.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-updated-first-seq',
    proves: 'A stream keeps its messages across a restart after an update of its first sequence.',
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
        {call: 'publish', args: {subject: '{stream}.a', count: 3, bytes: 1}, round: 0},
        {call: 'update the stream', args: {first_seq: 2}, round: 0},
      ],
    }),
)
