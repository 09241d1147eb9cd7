// Compares a mirror or source, which is a scope's stream B, with its origin A.
import type {Copies, FieldDifference, FlatState, Json} from '../../api.ts'
import {type Message, messagesOf} from './message.ts'

/** The key of `Scope.memory` that is set once a call has updated the copy, or removed messages from it. */
export const COPY_WAS_EDITED = 'the copy was edited'

/** The most that a stored record, with the header that a source adds, is larger than its headers and payload. */
const OVERHEAD_BYTES = 200
const NS_PER_MS = 1e6
const CONNECTION_ERROR = /^B\/(mirror|sources\/\w+)\/error\/description$/

/** The options of a mirror or source that select messages. */
interface Link {
  opt_start_seq?: number
  opt_start_time?: string
  filter_subject?: string
  subject_transforms?: Array<{src?: string}>
}

export const COPIES: Copies = {
  behind(state, {memory}) {
    const copy = new Copy(state)
    if (!copy.followsOrigin) return []
    const lacking = memory.has(COPY_WAS_EDITED) ? copy.outstandingOfMirror() : copy.lacking()
    const errors = Object.keys(state).filter(path => CONNECTION_ERROR.test(path))
    return [
      ...lacking.map((message): FieldDifference => ({path: `A/messages/${message.sequence}`, before: message.text})),
      ...errors.map((path): FieldDifference => ({path, after: state[path]})),
    ]
  },
  // A copy tries again 10 s after a failed attempt, or after the last heartbeat (calculateRetryBackoff and
  // sourceHealthCheckInterval in stream.go). It looks for a missing heartbeat every 10 s.
  catchUpMs: 25_000,
}

export class Copy {
  readonly messages: Message[]
  readonly lastSequence: number
  readonly #state: FlatState
  readonly #isMirror: boolean
  readonly #link: Link | undefined

  constructor(state: FlatState) {
    this.#state = state
    this.messages = messagesOf(state, 'B')
    this.lastSequence = Number(state['B/state/last_seq'])
    this.#isMirror = 'B/config/mirror/name' in state
    const prefix = 'B/config/mirror/'
    const options = Object.entries(state).filter(([path]) => path.startsWith(prefix))
    this.#link = this.#isMirror
      ? Object.fromEntries(options.map(([path, value]) => [path.slice(prefix.length), value]))
      : (state['B/config/sources'] as Link[] | undefined)?.[0]
  }

  /** Whether the state shows which messages of the origin the copy must store. */
  get followsOrigin(): boolean {
    const isReadCompletely = this.messages.length === this.#state['B/state/messages']
    const hasOrigin = 'A/state/last_seq' in this.#state && !this.#isOriginNewer
    if (this.#link === undefined || !hasOrigin || !isReadCompletely) return false
    return !this.#isRefusedByOrigin() && !this.#mayRefuseMessages()
  }

  /** The messages that the copy must have by now, and lacks. */
  lacking(): Message[] {
    if (!this.followsOrigin) return []
    const stored = new Set(this.messages.map(message => this.#originSequenceOf(message)))
    const position = this.#position
    const absent = this.#offered().filter(({sequence}) => !stored.has(sequence))
    return absent.filter(message => {
      const later = this.messages.filter(one => this.#originSequenceOf(one) > message.sequence)
      const removed = [message, ...absent.filter(({sequence}) => sequence > message.sequence && sequence <= position)]
      const hasNewSubject = this.#link?.subject_transforms || 'B/config/subject_transform/dest' in this.#state
      const copied = hasNewSubject ? {...message, subject: undefined} : message
      return !this.#mayBeDuplicate(message) && !this.#isLimitReached(copied, later, removed)
    })
  }

  /** Those that it lacks, and has not come to yet. */
  outstanding(): Message[] {
    return this.lacking().filter(({sequence}) => sequence > this.#position)
  }

  /** A mirror keeps its position when its messages are removed. That of a source is known only from its messages. */
  outstandingOfMirror(): Message[] {
    return this.#isMirror ? this.outstanding() : []
  }

  /** Those that it lacks, and has passed since that earlier state. */
  skippedSince(earlier: Copy): Message[] {
    return this.lacking().filter(({sequence}) => sequence > earlier.#position && sequence <= this.#position)
  }

  /** Whether it has copied a message again since that earlier state. */
  repeats(earlier: Copy): boolean {
    if (this.#isOriginNewer) return false
    const added = this.messages.filter(({sequence}) => sequence > earlier.lastSequence)
    const sequences = added.flatMap(message => this.#originSequenceOf(message) || [])
    return sequences.some((sequence, at) => sequence <= (sequences[at - 1] ?? earlier.#position))
  }

  /** Whether a limit explains that this message of an earlier state is gone. */
  limitsRemove(message: Message, earlier: Copy): boolean {
    const later = this.messages.filter(({sequence}) => sequence > message.sequence)
    const kept = new Set(this.messages.map(one => this.#originSequenceOf(one)))
    const passed = this.#offered().filter(({sequence}) => sequence > earlier.#position && sequence <= this.#position)
    const removed = [
      ...earlier.messages.filter(one => one.sequence >= message.sequence && !later.some(({text}) => text === one.text)),
      ...passed.filter(({sequence}) => !kept.has(sequence)),
    ]
    return this.#isLimitReached(message, later, removed)
  }

  /**
   * `later`: the copy's messages after this one. `removed`: this one, and the later ones that the copy lacks too.
   * A message without a subject may have any.
   */
  #isLimitReached(message: Message, later: readonly Message[], removed: readonly Message[]): boolean {
    const hasSubject = ({subject}: Message): boolean => message.subject === undefined || subject === message.subject
    const isOldest = later.length === this.messages.length
    const removedBytes = removed.reduce((sum, {bytes}) => sum + (bytes && bytes + OVERHEAD_BYTES), 0)
    const ageMs = Date.parse(`${this.#state['B/ts']}`) - message.timeMs
    const rollsUp = (one: Message): boolean => one.rollup === 'all' || (one.rollup === 'sub' && hasSubject(one))
    return (
      (isOldest && later.length >= this.#limit('max_msgs')) ||
      (isOldest && Number(this.#state['B/state/bytes']) + removedBytes > this.#limit('max_bytes')) ||
      later.filter(hasSubject).length >= this.#limit('max_msgs_per_subject') ||
      ageMs >= this.#limit('max_age') / NS_PER_MS ||
      ageMs >= durationMs(message.ttl) ||
      later.some(rollsUp)
    )
  }

  /** The messages of the origin that pass the start and the filters of the link. */
  #offered(): Message[] {
    const {opt_start_seq = 0, opt_start_time, filter_subject, subject_transforms = []} = this.#link ?? {}
    const filters = filter_subject ? [filter_subject] : subject_transforms.map(({src}) => src || '>')
    return messagesOf(this.#state, 'A').filter(
      ({sequence, subject = '', timeMs}) =>
        sequence >= opt_start_seq &&
        (opt_start_time === undefined || timeMs >= Date.parse(opt_start_time)) &&
        (filters.length === 0 || filters.some(filter => matches(filter, subject))),
    )
  }

  /** The origin's settings do not allow the copy's consumer (checkConsumerCfg and addConsumer in consumer.go). */
  #isRefusedByOrigin(): boolean {
    const state = this.#state
    const paths = Object.keys(state)
    const maxConsumers = Number(state['A/config/max_consumers'])
    const hasOtherConsumer = paths.some(path => /^A\/consumers\/(?!JS_)/.test(path))
    const hasReason =
      Number(state['A/config/consumer_limits/max_ack_pending']) > 0 ||
      (maxConsumers > 0 && Number(state['A/state/consumer_count']) >= maxConsumers) ||
      (state['A/config/retention'] === 'workqueue' && hasOtherConsumer)
    return hasReason && paths.some(path => CONNECTION_ERROR.test(path))
  }

  /** With these settings, a copy drops a message or stops at it (processJetStreamMsg in stream.go). */
  #mayRefuseMessages(): boolean {
    const hasLimit = ['max_msgs', 'max_bytes', 'max_msgs_per_subject'].some(name => this.#limit(name) < Infinity)
    return (
      this.#setting('sealed') === true ||
      this.#setting('allow_msg_counter') === true ||
      // No call creates a consumer of the copy.
      this.#setting('retention') === 'interest' ||
      (this.#setting('discard') === 'new' && hasLimit) ||
      this.#offered().some(({bytes}) => bytes + OVERHEAD_BYTES > this.#limit('max_msg_size'))
    )
  }

  /** The origin may have deleted the first message with this id, so that one need not be in the state. */
  #mayBeDuplicate({id}: Message): boolean {
    return id !== undefined && this.#limit('duplicate_window') < Infinity
  }

  /** The origin was deleted and created again, so its sequences have begun again. */
  get #isOriginNewer(): boolean {
    return Date.parse(`${this.#state['A/created']}`) > Date.parse(`${this.#state['B/created']}`)
  }

  /** The last sequence of the origin that the copy has passed. */
  get #position(): number {
    if (this.#isMirror) return this.lastSequence
    return Math.max(0, ...this.messages.map(message => this.#originSequenceOf(message)))
  }

  /** 0 for a message that was published to the copy itself. */
  #originSequenceOf({sequence, from = 0}: Message): number {
    return this.#isMirror ? sequence : from
  }

  #setting(name: string): Json | undefined {
    return this.#state[`B/config/${name}`]
  }

  #limit(name: string): number {
    const value = Number(this.#setting(name))
    return value > 0 ? value : Infinity
  }
}

function matches(filter: string, subject: string): boolean {
  const [wanted, tokens] = [filter.split('.'), subject.split('.')]
  const hasLength = wanted.at(-1) === '>' ? tokens.length >= wanted.length : tokens.length === wanted.length
  return hasLength && wanted.every((token, at) => token === '*' || token === '>' || token === tokens[at])
}

/** Of the header `Nats-TTL`, such as `1s` or `1h0m0s`. */
function durationMs(ttl = 'never'): number {
  const [, hours = 0, minutes = 0, seconds = 0] = /^(?:(\d+)h)?(?:(\d+)m)?(?:(\d+)s?)?$/.exec(ttl) ?? []
  return ((Number(hours) * 60 + Number(minutes)) * 60 + Number(seconds)) * 1_000 || Infinity
}
