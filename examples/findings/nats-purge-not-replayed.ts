// With `sync_interval=always`, messages that a purge with `keep` has removed from a replicated NATS stream return after
// a kill.
// chronik verify examples/findings/nats-purge-not-replayed.ts -e nats@2.15.3
import {lab} from 'chronik/lab'

export default lab(
  {
    name: 'nats-purge-not-replayed',
    proves: 'Purged messages stay removed after a kill.',
    needs: ['generated-calls'],
    damages: true,
    skipsIdleTime: true,
  },
  ({restarts}) =>
    restarts.check({
      nodes: 3,
      settings: {sync_interval: 'always'},
      restarts: ['kill'],
      steps: [
        {call: 'create the stream', args: {}, round: 0},
        {call: 'publish', args: {subject: '{stream}.a', count: 4, bytes: 1}, round: 0},
        {call: 'purge', args: {keep: 1}, round: 0},
        // This entry records that the purge is committed, so the next start replays the purge during its recovery.
        {call: 'publish', args: {subject: '{stream}.a', count: 1, bytes: 1}, round: 0},
      ],
    }),
)
