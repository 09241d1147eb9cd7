import {isUtf8} from 'node:buffer'
import {existsSync} from 'node:fs'
import {Args, Flags, type Interfaces} from '@oclif/core'
import {fromUtf8, utf8} from '../../base/bytes.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import type {Access} from '../../base/io/node/client-ports.ts'
import {oneLine} from '../../base/one-line.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import {accessTo} from '../../cluster/supervisor/access.ts'
import {SYNC_GROUP} from '../../protocol/client/group-requests.ts'
import type {KafkaCluster, TopicSeen} from '../../protocol/client/metadata.ts'
import {TopicReader, type Unreadable} from '../../protocol/client/topic-reader.ts'
import {openOldMessage} from '../../protocol/kafka/old-messages.ts'
import {integer} from '../base.ts'
import {KafkaCommand, refused, topicProblem, unsupportedApi} from '../kafka.ts'
import {needsKafka, type OwnClient} from '../own-client.ts'

/** If the leader does not respond within this time, metadata is refreshed. */
const RESPONSE_TIMEOUT_MS = 3_000
const POLL_MS = 100
const LF = Uint8Array.of(10)

type Data = Uint8Array | null | undefined

/** A standalone consumer, or a group member. */
interface Source {
  /** Resolves after `stop`. */
  run(): Promise<void>
  stop(): void
  readonly trouble: string | undefined
}

export default class Consume extends KafkaCommand {
  static override summary = 'Print records, one per line, until Ctrl-C or --max.'
  static override usage = 'TOPIC [--from-beginning] [--group G] [--max N]'
  static override examples = ['chronik consume orders --from-beginning --max 10']
  static override args = {topic: Args.string({required: true})}
  static override flags = {
    'from-beginning': Flags.boolean({summary: 'start with the oldest record'}),
    group: Flags.string({
      helpValue: 'G',
      summary: 'read as a member of this consumer group, from its committed offsets',
    }),
    max: integer({helpValue: 'N', min: 1, summary: 'exit after N records, or when none arrives within --timeout'}),
  }

  #max = Number.POSITIVE_INFINITY
  #read = 0
  #lastMs = 0
  #interrupted = false
  #source: Source | undefined
  readonly #unreadable: string[] = []

  protected async execute(
    flags: Interfaces.InferredFlags<typeof Consume.flags>,
    args: Interfaces.InferredArgs<typeof Consume.args>,
  ): Promise<ExitCode> {
    const problem = topicProblem(args.topic)
    if (problem) throw new UsageError(problem)
    const snapshot = await this.anyCluster()
    this.#max = flags.max ?? Number.POSITIVE_INFINITY
    const patienceMs = flags.max === undefined && !this.typed.has('timeout') ? Number.POSITIVE_INFINITY : this.timeoutMs
    const {group, 'from-beginning': fromBeginning} = flags
    const own = await this.ownClient(snapshot)
    own?.requireOffsets()
    if (own && group !== undefined) throw needsKafka('--group')
    if (own) return this.#consume(this.#throughOwn(own, args.topic, fromBeginning), snapshot, patienceMs)
    return this.withClient(snapshot, async cluster => {
      const topic = await this.topic(cluster, args.topic, patienceMs)
      const source =
        group === undefined
          ? this.#alone(cluster, topic, fromBeginning)
          : await this.#inGroup(cluster, topic, fromBeginning, group, accessTo(snapshot))
      return this.#consume(source, snapshot, patienceMs)
    })
  }

  async #consume(source: Source, {cluster: name, dir}: ClusterSnapshot, patienceMs: number): Promise<ExitCode> {
    this.#source = source
    this.exitOnClosedPipe()
    this.onInterrupt(() => {
      this.#interrupted = true
      source.stop()
    })
    this.#lastMs = performance.now()
    const looks = setInterval(() => {
      // A cluster that is down may come back; one that was purged does not.
      if (performance.now() - this.#lastMs > patienceMs || !existsSync(dir)) source.stop()
    }, POLL_MS)
    await source.run().finally(() => clearInterval(looks))
    if (!existsSync(dir) && !this.#interrupted && this.#read < this.#max)
      throw new ChronikError('CHRONIK_NO_CLUSTER', EXIT.labState, `Cluster ${name} is gone; its files were deleted.`)
    return this.#result(source.trouble)
  }

  #throughOwn(own: OwnClient, topic: string, fromBeginning: boolean): Source {
    const stop = new AbortController()
    const follow = (partition: number): Promise<void> =>
      own.follow({topic, partition}, {fromBeginning, stop: stop.signal}, ({offset, value}) =>
        this.#take(topic, partition, offset, null, utf8(value)),
      )
    return {
      async run() {
        await Promise.all((own.knownPartitions(topic) ?? [0]).map(follow)).finally(() => stop.abort())
      },
      stop: () => stop.abort(),
      get trouble() {
        return own.trouble
      },
    }
  }

  #alone(cluster: KafkaCluster, {name: topic, partitions}: TopicSeen, fromBeginning: boolean): Source {
    const reader = new TopicReader(cluster, {
      topic,
      partitions: partitions.map(p => p.partition),
      fromBeginning,
      withinMs: RESPONSE_TIMEOUT_MS,
      record: (partition, {offset, key, value}) => void this.#take(topic, partition, offset, key, value),
      oldMessage: openOldMessage,
      unreadable: batch => this.#passOver(topic, batch),
    })
    return {
      async run() {
        const word = await reader.run()
        if (word !== undefined) throw refused(word, undefined)
      },
      stop: () => reader.stop(),
      get trouble() {
        return reader.lastError
      },
    }
  }

  async #inGroup(
    cluster: KafkaCluster,
    {name: topic}: TopicSeen,
    fromBeginning: boolean,
    groupId: string,
    access: Access,
  ): Promise<Source> {
    if (!(await this.supports(cluster, SYNC_GROUP))) throw unsupportedApi('consumer groups')
    // Imported lazily, because it loads kafkajs.
    const {GroupMember} = await import('../../workloads/clients/group-member.ts')
    const {toChronikError, kafkaClient} = await import('../../workloads/clients/kafka-tools.ts')
    const member = new GroupMember(async () => kafkaClient(await this.inTouch(cluster), access), cluster, {
      topic,
      groupId,
      fromBeginning,
      record: (partition, {offset, key, value}) => this.#take(topic, partition, Number(offset), key, value),
    })
    return {
      run: () =>
        member.run().catch(error => {
          throw toChronikError(error)
        }),
      stop: () => member.stop(),
      get trouble() {
        return member.lastError
      },
    }
  }

  /** Returns false if the limit was already reached; the record then does not count as consumed. */
  #take(topic: string, partition: number, offset: number, key: Data, value: Data): boolean {
    if (this.#interrupted || this.#read >= this.#max) return false
    this.#read++
    this.#lastMs = performance.now()
    if (this.asJson) this.json({topic, partition, offset, ...asText('key', key), ...asText('value', value)})
    else if (process.stdout.isTTY)
      this.verbatim(`${(value ? fromUtf8(value) : '').split('\t').map(oneLine).join('\t')}\n`)
    else process.stdout.write(value ? Buffer.concat([value, LF]) : LF)
    if (this.#read === this.#max) this.#source?.stop()
    return true
  }

  #passOver(topic: string, {partition, firstOffset, lastOffset, why}: Unreadable): void {
    this.#lastMs = performance.now()
    const offsets = firstOffset === lastOffset ? `offset ${firstOffset}` : `offsets ${firstOffset} to ${lastOffset}`
    const text = `Skipped the record batch at ${topic}/${partition}, ${offsets}: ${why}`
    this.#unreadable.push(text)
    if (!this.asJson) process.stderr.write(`${text}\n`)
  }

  #result(trouble: string | undefined): ExitCode {
    if (this.#interrupted) return EXIT.interrupted
    const [first] = this.#unreadable
    if (first !== undefined) {
      const count = this.#unreadable.length
      const text = this.asJson
        ? first
        : `${formatCount(count)} record batch${count === 1 ? '' : 'es'} could not be read.`
      throw new ChronikError('CHRONIK_UNREADABLE', EXIT.labState, text)
    }
    const all = this.#max === Number.POSITIVE_INFINITY
    if (this.#read >= this.#max || (all && (this.#read > 0 || trouble === undefined))) return EXIT.ok
    const why = trouble === undefined ? '' : ` (${trouble})`
    throw new ChronikError(
      'CHRONIK_TIMEOUT',
      EXIT.unknown,
      `Received ${formatCount(this.#read)}${all ? '' : ` of ${formatCount(this.#max)}`} records, then nothing for ${formatDuration(this.timeoutMs)}${why}.`,
    )
  }
}

/** Bytes that are not UTF-8 are also given in base64. */
function asText(name: string, data: Data): Record<string, string | null> {
  if (!data) return {[name]: null}
  return {
    [name]: fromUtf8(data),
    ...(isUtf8(data) ? {} : {[`${name}Base64`]: Buffer.from(data).toString('base64')}),
  }
}
