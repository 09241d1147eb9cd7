// A restart deletes a message of a NATS interest stream that a consumer still needs, if another stream sources it.
// chronik verify examples/findings/nats-sourced-interest.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-sourced-interest',
    proves: 'An interest stream keeps an unacknowledged message across a restart.',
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
        // The timer has no part in the bug. It delays the restart until the source has acknowledged the message.
        {call: 'create the stream', args: {retention: 'interest', duplicate_window: {$expiring: 1e9}}, round: 0},
        {call: 'create or update a consumer', args: {consumer: 'x'}, round: 0},
        {call: 'create a copy', args: {as: 'source', link: {}}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
      ],
    }),
)
