import {isUtf8} from 'node:buffer'
import {Args, Flags, type Interfaces} from '@oclif/core'
import {fromUtf8, utf8} from '../../base/bytes.ts'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {within} from '../../base/io/node/within.ts'
import {count} from '../../base/plural.ts'
import {formatCount} from '../../base/units.ts'
import {ProduceRecord, UNRECORDABLE} from '../../cluster/supervisor/session/produce-record.ts'
import {DESCRIBE_CONFIGS, topicConfig} from '../../protocol/client/admin.ts'
import {BatchWriter, type Failed} from '../../protocol/client/batches.ts'
import {type KafkaCluster, METADATA, type TopicSeen} from '../../protocol/client/metadata.ts'
import {INIT_PRODUCER_ID, Producer, type Sent} from '../../protocol/client/producer.ts'
import {valueBytesMax} from '../../protocol/kafka/record-batch.ts'
import {untilAborted} from '../../workloads/workload.ts'
import {integer} from '../base.ts'
import {KafkaCommand, notWritten, topicProblem} from '../kafka.ts'
import {LineInput} from '../line-input.ts'
import type {OutageWatch} from '../outage.ts'
import {clientFailed, needsKafka, type OwnClient} from '../own-client.ts'

const ACKS = {0: 0, 1: 1, all: -1} as const
const ARRIVED = {
  0: 'sent, not acknowledged',
  1: 'acknowledged by the leader',
  all: 'acknowledged by a majority',
} as const
/** If the leader does not respond within this time, metadata is refreshed. */
const RESPONSE_TIMEOUT_MS = 3_000
/** Kafka's default `message.max.bytes`. */
const BATCH_BYTES_MAX = 1_048_588
/** After Ctrl-C, the time allowed for sending the lines that were already read. */
const LAST_SENDS_MS = 5_000

type ProduceFlags = Interfaces.InferredFlags<typeof Produce.flags>

/** The destination of the records. */
interface Sink {
  writer: BatchWriter
  batchBytesMax: number
  /** What a successful write means. */
  arrived: string
  notWritten(failed: Failed, account: string): ChronikError
}

export default class Produce extends KafkaCommand {
  static override summary = 'Write each line of standard input as a record.'
  static override usage = 'TOPIC [--partition P] [--key K] [--acks 0|1|all]'
  static override examples = ['echo hello | chronik produce orders', 'tail -f app.log | chronik produce logs']
  static override args = {topic: Args.string({required: true})}
  static override flags = {
    partition: integer({helpValue: 'P', max: 2_147_483_647, summary: 'partition to write to'}),
    key: Flags.string({helpValue: 'K', summary: 'key of every record'}),
    acks: Flags.option({
      options: ['0', '1', 'all'] as const,
      default: 'all',
      summary: 'required acknowledgements (all)',
    })(),
  }

  protected async execute(flags: ProduceFlags, args: Interfaces.InferredArgs<typeof Produce.args>): Promise<ExitCode> {
    const problem = topicProblem(args.topic)
    if (problem) throw new UsageError(problem)
    const {topic} = args
    const snapshot = await this.anyCluster()
    const own = await this.ownClient(snapshot)
    own?.requireOffsets()
    let writer: BatchWriter | undefined
    const progress = (): number | undefined => {
      if (!writer) return 0
      return writer.unsent + writer.unanswered > 0 ? writer.written : undefined
    }
    const outages = this.watchOutages({progress})
    const write = (sink: Sink): Promise<ExitCode> => {
      writer = sink.writer
      return this.#write(topic, flags, sink, outages)
    }
    if (own) return write(await ownSink(own, snapshot.dir, topic, flags))
    return this.withClient(snapshot, async cluster => write(await this.#kafkaSink(cluster, snapshot.dir, topic, flags)))
  }

  async #kafkaSink(cluster: KafkaCluster, clusterDir: string, name: string, flags: ProduceFlags): Promise<Sink> {
    const topic = await this.autoCreated(cluster, name)
    const limit =
      (await this.supports(cluster, DESCRIBE_CONFIGS)) &&
      (await topicConfig(cluster, name, 'max.message.bytes', RESPONSE_TIMEOUT_MS).catch(() => undefined))
    const batchBytesMax = Number(limit) || BATCH_BYTES_MAX
    const acks = ACKS[flags.acks]
    const deliveryMs = this.timeoutMs
    const idempotent = acks === -1 && (await this.supports(cluster, INIT_PRODUCER_ID))
    const requestMs = idempotent ? Math.min(RESPONSE_TIMEOUT_MS, deliveryMs) : deliveryMs
    const producer = new Producer(cluster, {acks, idempotent, requestMs, deliveryMs})
    const key = flags.key === undefined ? undefined : utf8(flags.key)
    const record = new ProduceRecord(clusterDir, {topic: topic.name, topicId: topic.id, acks, key: flags.key})
    const writer = new BatchWriter(record.recording(producer), {
      topic: topic.name,
      key,
      partitionOf: await partitionsFor(topic, flags.key, flags.partition),
      batchBytesMax,
      ...(acks === 0
        ? {sendWithoutAcks: (partition, send) => sendAndConfirm(cluster, topic.name, partition, send)}
        : {}),
    })
    return {writer, batchBytesMax, arrived: ARRIVED[flags.acks], notWritten}
  }

  async #write(topic: string, flags: ProduceFlags, sink: Sink, outages: OutageWatch): Promise<ExitCode> {
    const {batchBytesMax, writer} = sink
    const keyBytes = flags.key === undefined ? undefined : utf8(flags.key).length
    const input = new LineInput(process.stdin, writer, valueBytesMax(batchBytesMax, keyBytes))
    const interrupt = new AbortController()
    this.onInterrupt((_signal, times) => {
      if (times > 1) this.leave(EXIT.interrupted, `Interrupted twice: ${account(writer, input.unsent)}.`)
      interrupt.abort()
      input.finish()
    })
    const futile = untilAborted(interrupt.signal).then(() => within(outages.unavailable(), LAST_SENDS_MS))
    await Promise.race([input.read().then(() => writer.settled()), futile])
    const interrupted = interrupt.signal.aborted
    const {written: records, failed} = writer
    if (failed?.error === UNRECORDABLE)
      throw new ChronikError('CHRONIK_KAFKA', EXIT.environment, `${UNRECORDABLE}. ${account(writer, input.unsent)}.`)
    if (failed) throw sink.notWritten(failed, account(writer, input.unsent))
    const {tooLong} = input.lines
    if (tooLong)
      throw new ChronikError(
        'CHRONIK_KAFKA',
        EXIT.labState,
        `Line ${formatCount(tooLong.number)} has ${tooLong.whole ? '' : 'more than '}${formatCount(tooLong.bytes)} bytes; record batches of ${topic} are limited to ${formatCount(batchBytesMax)} (max.message.bytes). Written before it: ${formatCount(records)}; later lines were not sent.`,
      )
    if (interrupted && input.unsent + writer.unanswered > 0)
      throw new ChronikError('CHRONIK_INTERRUPTED', EXIT.interrupted, `Interrupted: ${account(writer, input.unsent)}.`)
    if (this.asJson) this.json({topic, records, acks: flags.acks})
    else this.note(`${count(records, 'record')} ${sink.arrived}`)
    return interrupted ? EXIT.interrupted : EXIT.ok
  }
}

async function ownSink(own: OwnClient, clusterDir: string, topic: string, flags: ProduceFlags): Promise<Sink> {
  if (flags.key !== undefined) throw needsKafka('--key')
  if (flags.acks !== 'all') throw needsKafka(`--acks ${flags.acks}`)
  const partitions = await own.create(topic, 1)
  if ((flags.partition ?? 0) >= partitions.length) throw new UsageError(`${topic} has no partition ${flags.partition}.`)
  const appenders = partitions.map(partition => own.appender({topic, partition}))
  const sendAll: Producer['sendAll'] = async (_topic, partition, [{value}]) =>
    value && isUtf8(value)
      ? appenders[partition](fromUtf8(value))
      : {result: 'fail', error: 'a line is not valid UTF-8'}
  const partitionOf = (n: number): number => flags.partition ?? n % partitions.length
  const record = new ProduceRecord(clusterDir, {topic, acks: ACKS.all})
  return {
    // With a batch size of zero, each record is sent alone.
    writer: new BatchWriter(record.recording({sendAll}), {topic, key: undefined, partitionOf, batchBytesMax: 0}),
    batchBytesMax: BATCH_BYTES_MAX,
    arrived: 'acknowledged',
    notWritten: ({error}, lines) => clientFailed(`Cannot write to ${topic}: ${error}. ${lines}.`),
  }
}

/** `20 lines are written, 3 are not` */
function account(writer: BatchWriter, unsent: number): string {
  const {written, unanswered} = writer
  const open = unanswered > 0 ? `, ${formatCount(unanswered)} indeterminate` : ''
  return `${formatCount(written)} line${written === 1 ? ' is' : 's are'} written${open}, ${formatCount(unsent)} ${unsent === 1 ? 'is' : 'are'} not`
}

/** Chooses the partition of the nth record: the requested one, by key, or round robin. */
async function partitionsFor(
  {name, partitions}: TopicSeen,
  key: string | undefined,
  wanted: number | undefined,
): Promise<(n: number) => number> {
  const numbers = partitions.map(p => p.partition)
  if (wanted !== undefined) {
    if (!numbers.includes(wanted))
      throw new UsageError(`${name} has no partition ${wanted}.`, `chronik topic describe ${name}`)
    return () => wanted
  }
  if (key === undefined) return n => numbers[n % numbers.length]
  // Imported lazily, because it loads kafkajs.
  const {partitionOfKey} = await import('../../workloads/clients/kafka-tools.ts')
  const one = partitionOfKey(key, numbers)
  return () => one
}

/** acks=0 gets no response. The response to a later request on the same connection shows that the broker read it. */
async function sendAndConfirm(
  cluster: KafkaCluster,
  topic: string,
  partition: number,
  send: () => Promise<Sent>,
): Promise<boolean> {
  const leader = await cluster.leader(topic, partition, RESPONSE_TIMEOUT_MS)
  await send()
  try {
    if (!leader) return false
    await leader.ask(METADATA, {topics: [{name: topic}], allowAutoTopicCreation: false}, RESPONSE_TIMEOUT_MS)
    return true
  } catch {
    return false
  }
}
