import type {AppEvidence} from './evidence.ts'

/**
 * What a service can change. `acks`: wait for all in-sync replicas. `earliest`: start there without a committed offset.
 * `commit`: commit after the work. `errors`: notice a failed write. `transactions`: commit offsets and outputs
 * together.
 */
export type Remedy = 'acks' | 'idempotence' | 'earliest' | 'commit' | 'errors' | 'transactions'

interface Library {
  /** Matches its software name (KIP-511), its default client id, or an assignor that only it has. */
  signature: RegExp
  /** `transactions` is given only where it is one setting. */
  remedies: Record<Exclude<Remedy, 'transactions'>, string> & Partial<Record<Remedy, string>>
}

const PROPERTIES = {
  acks: 'set acks=all',
  idempotence: 'set enable.idempotence=true and acks=all',
  earliest: 'set auto.offset.reset=earliest',
}

const EXACTLY_ONCE = 'set processing.guarantee=exactly_once_v2'

const PYTHON = {
  acks: "set acks='all'",
  idempotence: "set enable_idempotence=True and acks='all'",
  earliest: "set auto_offset_reset='earliest'",
  commit: 'set enable_auto_commit=False, and call commit() after the work',
}

const LIBRARIES: Readonly<Record<string, Library>> = {
  'the Java client': {
    signature: /^apache-kafka-java$/,
    remedies: {
      ...PROPERTIES,
      commit: 'set enable.auto.commit=false, and commit after the work, including the future of each send()',
      errors: 'check the future or callback of each send(); flush() does not report errors',
    },
  },
  'Kafka Streams': {
    signature: /^stream$|-StreamThread-\d+-(restore-consumer|consumer|([\d_]+-)?producer)$/,
    remedies: {
      acks: 'set producer.acks=all',
      idempotence: `${EXACTLY_ONCE}, or producer.enable.idempotence=true and producer.acks=all`,
      earliest: 'set auto.offset.reset=earliest, also in each Consumed',
      commit: 'finish the work before process() returns, and forward the result instead of sending it',
      errors: 'let the production and processing exception handlers fail instead of continuing',
      transactions: EXACTLY_ONCE,
    },
  },
  librdkafka: {
    signature: /^(librdkafka|rdkafka|rust-rdkafka|confluent-kafka-\w+)$/,
    remedies: {
      ...PROPERTIES,
      commit: 'set enable.auto.commit=false, and commit after the work, including its delivery reports',
      errors: 'check the error of each delivery report; flush() does not report errors',
    },
  },
  kafkajs: {
    signature: /^(kafkajs|RoundRobinAssigner)$/,
    remedies: {
      acks: 'pass acks: -1 to send()',
      idempotence: 'pass idempotent: true to producer()',
      earliest: 'pass fromBeginning: true to subscribe()',
      commit: 'await the work before eachMessage or eachBatch returns, and before commitOffsets()',
      errors: 'await send(), and let its error leave eachMessage or eachBatch',
    },
  },
  '@platformatic/kafka': {
    signature: /^platformatic-kafka$/,
    remedies: {
      acks: 'set acks: -1',
      idempotence: 'set idempotent: true',
      earliest: "pass mode: 'committed' and fallbackMode: 'earliest' to consume()",
      commit: 'set autocommit: false, and call message.commit() after the work',
      errors: 'await send(), and do not commit after an error',
    },
  },
  'kafka-python': {
    signature: /^kafka-python($|-\d|-producer-\d)/,
    remedies: {...PYTHON, errors: 'call get() on the future of each send(); flush() does not report errors'},
  },
  aiokafka: {
    signature: /^aiokafka($|-\d|-producer-\d)/,
    remedies: {...PYTHON, errors: 'use send_and_wait(), and do not commit after an error'},
  },
  sarama: {
    signature: /^sarama$/,
    remedies: {
      acks: 'set Producer.RequiredAcks = WaitForAll',
      idempotence: 'set Producer.Idempotent = true, Producer.RequiredAcks = WaitForAll and Net.MaxOpenRequests = 1',
      earliest: 'set Consumer.Offsets.Initial = OffsetOldest',
      commit: 'call MarkMessage after the work',
      errors: 'after an error from SendMessage or Errors(), mark no later message of that partition',
    },
  },
  'franz-go': {
    signature: /^kgo$/,
    remedies: {
      acks: 'use RequiredAcks(AllISRAcks())',
      idempotence: 'remove DisableIdempotentWrite(), and use RequiredAcks(AllISRAcks())',
      earliest: 'pass NewOffset().AtStart() to ConsumeStartOffset or ConsumeResetOffset',
      commit: 'use DisableAutoCommit(), and call CommitRecords after the work',
      errors: 'check ProduceSync(…).FirstErr(), or the error passed to the promise of Produce',
    },
  },
  'kafka-go': {
    signature: /\(github\.com\/segmentio\/kafka-go\)$/,
    remedies: {
      acks: 'set RequiredAcks: RequireAll in the Writer',
      idempotence: 'the Writer has no idempotence, so consumers must remove duplicates',
      earliest: 'set StartOffset: FirstOffset in the ReaderConfig',
      commit: 'replace ReadMessage with FetchMessage, and call CommitMessages after the work',
      errors: 'set Async: false, and do not commit after an error from WriteMessages',
    },
  },
}

/** The client library that uses this name in its requests. */
export function libraryNamed(name: string): string | undefined {
  return Object.keys(LIBRARIES).find(library => LIBRARIES[library].signature.test(name))
}

/** `with kafkajs, pass acks: -1 to send()`, for each library of the service. Without one, Kafka's own setting. */
export function adviceOn(remedy: Remedy, {libraries}: AppEvidence): string | undefined {
  const generic: Partial<Library['remedies']> = PROPERTIES
  // Kafka Streams uses the Java client, but has its own settings.
  const used = libraries.filter(library => library !== 'the Java client' || !libraries.includes('Kafka Streams'))
  const known = used.filter(library => LIBRARIES[library].remedies[remedy] !== undefined)
  return known.map(library => `with ${library}, ${LIBRARIES[library].remedies[remedy]}`).join('; ') || generic[remedy]
}
