// What is known to stop a replica, or to make a restarted one differ. The reasons are rows of docs/findings.md.
import type {KnownTrigger} from '../../api.ts'

const CONFIGURES_STREAM = /the stream|create a copy/

export const KNOWN_TRIGGERS: readonly KnownTrigger[] = [
  {calls: CONFIGURES_STREAM, option: 'first_seq', reason: 'nats-updated-first-seq, nats-sequence-zero'},
  {calls: CONFIGURES_STREAM, option: 'sealed', reason: 'nats-sealed-stream, nats-sealed-markers'},
  {calls: CONFIGURES_STREAM, option: 'allow_msg_counter', reason: 'nats-counter-markers'},
  {calls: CONFIGURES_STREAM, option: 'max_msgs_per_subject', reason: 'nats-returned-message'},
  {calls: /^update the stream/, option: 'retention', reason: 'nats-late-interest'},
  ...['discard', 'max_msgs', 'max_bytes'].map(option => ({
    calls: /^update the stream/,
    option,
    reason: 'nats-raised-limit',
  })),
  {calls: /^publish/, option: 'Nats-Expected-Last-Msg-Id', reason: 'nats-expected-message-id'},
  {calls: /^purge/, option: 'seq', reason: 'nats-future-purge'},
  {calls: /^purge/, option: 'keep', reason: 'nats-purge-not-replayed'},
  {calls: /^delete a message/, reason: 'nats-refused-deletion'},
  {calls: /copy/, reason: 'nats-mirror-size, nats-mirror-window, nats-sourced-interest'},
]
