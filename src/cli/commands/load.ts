import {randomBytes} from 'node:crypto'
import {Flags, type Interfaces} from '@oclif/core'
import type {LogAddress} from '../../base/contracts/log-client.ts'
import type {ClusterSnapshot} from '../../base/contracts/supervisor-protocol.ts'
import {ChronikError, EXIT, type ExitCode} from '../../base/errors.ts'
import {nodeClock} from '../../base/io/node/clock.ts'
import {formatCount, formatDuration} from '../../base/units.ts'
import {judgeLoad, type LoadTotals} from '../../checks/numbered-writes.ts'
import type {SupervisorClient} from '../../cluster/supervisor/client.ts'
import {LoadRecord} from '../../cluster/supervisor/session/load-record.ts'
import {contractOf} from '../../engines/index.ts'
import {CREATE_TOPICS} from '../../protocol/client/admin.ts'
import type {KafkaCluster, TopicSeen} from '../../protocol/client/metadata.ts'
import {INIT_PRODUCER_ID} from '../../protocol/client/producer.ts'
import {
  type CompletedOperation,
  CountedLoad,
  type CountedLoadSpec,
  type LoadFigures,
} from '../../workloads/continuous/counted-load.ts'
import {overKafka, overLogClient} from '../../workloads/continuous/partition-client.ts'
import {untilAborted, Workloads} from '../../workloads/workload.ts'
import {duration, integer} from '../base.ts'
import {KafkaCommand} from '../kafka.ts'
import {LoadDuration} from '../load-duration.ts'
import {FaultImpactReporter} from '../load-watch.ts'
import {needsKafka, type OwnClient} from '../own-client.ts'
import {rateFlag} from '../rate.ts'

const ACKS = {0: 0, 1: 1, all: -1} as const
const PARTITIONS = 3
const REPORT_MS = 1_000
const POLL_MS = 20
/** How long to wait for writes in flight. */
const STOP_MS = 5_000

export default class Load extends KafkaCommand {
  static override summary =
    'Write at a steady rate, read everything back, and report lost records. Stops after --for or on Ctrl-C.'
  static override usage = '[--rate 50/s] [--acks 0|1|all] [--topics N] [--for DUR]'
  static override examples = ['chronik load', 'chronik load --rate 500/s --for 10s']
  static override flags = {
    rate: rateFlag({default: 50, summary: 'records per second, over all topics (50/s)'}),
    acks: Flags.option({
      options: ['0', '1', 'all'] as const,
      default: 'all',
      summary: 'required acknowledgements (all; on chronik-server 1)',
    })(),
    topics: integer({default: 1, min: 1, max: 20, summary: 'number of topics, of 3 partitions each (1)'}),
    for: duration({summary: 'stop after this time'}),
    'with-creator': Flags.boolean({hidden: true, summary: 'stop when standard input ends'}),
  }

  protected async execute(flags: Interfaces.InferredFlags<typeof Load.flags>): Promise<ExitCode> {
    const client = await this.supervisor()
    const snapshot = await this.within(client.snapshot(), 'the supervisor')
    const own = await this.ownClient(snapshot)
    let gone = false
    const interrupt = new AbortController()
    const loadDuration = new LoadDuration(nodeClock, flags.for)
    const over = new Promise<void>(end => {
      void loadDuration.elapsed.then(end)
      this.onInterrupt((_signal, times) => {
        if (times > 1) this.leave(EXIT.interrupted, 'Interrupted twice: not everything was read back.')
        interrupt.abort()
        end()
      })
      client.closed.then(() => {
        gone = true
        end()
      }, end)
      if (flags['with-creator']) process.stdin.once('close', end).once('end', end).once('error', end).resume()
    })
    const acks = this.typed.has('acks') ? flags.acks : contractOf(snapshot).rules.loadAcks
    if (own && acks !== 'all') throw needsKafka(`--acks ${acks}`)
    const tag = `load-${randomBytes(4).toString('hex')}`
    // Two loads on one queue would consume each other's messages.
    const name = contractOf(snapshot).lacks?.['repeatable-reads'] ? tag : 'load'
    const names = Array.from({length: flags.topics}, (_, n) => (n === 0 ? name : `${name}-${n + 1}`))
    const load = new CountedLoad({
      ...(own ? throughOwn(own, names) : this.#throughKafka(snapshot, names, ACKS[acks])),
      rate: flags.rate,
      acks: ACKS[acks],
      tag,
      now: () => performance.now(),
      completed: recorderOf(snapshot, tag),
    })
    const watch = new FaultImpactReporter(load, client)
    const workloads = new Workloads()
    let isWriting = true
    const outages = this.watchOutages({
      progress: () => (isWriting ? load.figures().acked : undefined),
      mayStall: acks === '0' || flags.rate < 1,
    })
    try {
      await loadDuration.startAfter(Promise.race([load.setup(), over]))
      workloads.run(load)
      await client.subscribe({event: event => watch.seen(event)})
      const reports = setInterval(() => this.report(load.figures(), acks, client, gone), REPORT_MS)
      const looks = setInterval(() => watch.look(), POLL_MS)
      await over
      isWriting = false
      clearInterval(reports)
      clearInterval(looks)
      this.note('')
      if (gone) throw this.lost(load.figures())
      // If the cluster stops meanwhile, the final read is abandoned.
      const stopped = workloads.stop(load, Math.min(STOP_MS, this.timeoutMs))
      const finalRead = stopped.then(() => workloads.finalRead(this.timeoutMs))
      const futile = untilAborted(interrupt.signal).then(() => outages.unavailable())
      const ended = Promise.race([finalRead, client.closed]).then(() => undefined)
      const cause = await this.waitingFor('the final read', Promise.race([ended, futile]))
      if (cause !== undefined) {
        this.inform([`The final read is left out, because ${cause}.`])
        load.abandon()
      }
      const {totals} = load
      if (!totals) throw this.lost(load.figures())
      this.print(totals)
      await client
        .report('load', `ended: ${line(totals)}`, {pid: process.pid, ended: true, missing: totals.missing.length})
        .catch(() => undefined)
      if (interrupt.signal.aborted) return EXIT.interrupted
      own?.throwIfInvalid()
      return this.verdict(totals, acks, load.lastError)
    } finally {
      loadDuration.cancel()
      workloads.close()
      client.close()
    }
  }

  #throughKafka(snapshot: ClusterSnapshot, names: readonly string[], acks: -1 | 0 | 1): Transport {
    let idempotent = false
    const partitions = async (cluster: KafkaCluster): Promise<LogAddress[]> => {
      const logs: LogAddress[] = []
      for (const topic of names) {
        const found = await this.#topic(cluster, topic, snapshot.bootstrap.length)
        logs.push(...found.partitions.map(({partition}) => ({topic, partition})))
      }
      idempotent = acks === -1 && (await this.supports(cluster, INIT_PRODUCER_ID))
      return logs
    }
    return {
      partitions: () => this.withClient(snapshot, partitions),
      client: log => overKafka(this.clientOf(snapshot), log, {acks, idempotent}),
    }
  }

  /** An existing topic is left as it is. */
  async #topic(cluster: KafkaCluster, name: string, nodes: number): Promise<TopicSeen> {
    const [existing] = await this.topics(cluster, [name])
    if (existing) return existing
    if (!(await this.supports(cluster, CREATE_TOPICS))) return this.autoCreated(cluster, name)
    const topic = {name, numPartitions: PARTITIONS, replicationFactor: Math.min(3, nodes), configs: []}
    return (await this.create(cluster, topic)) ?? this.topic(cluster, name)
  }

  private report(f: LoadFigures, acks: string, client: SupervisorClient, gone: boolean): void {
    if (gone) return
    const text = `${f.perSecond}/s acked ${formatCount(f.acked)} missing ${formatCount(f.missing)}`
    const {acked, readBack, missing, open, perSecond, p50Ms} = f
    client
      .report('load', text, {pid: process.pid, acks, acked, readBack, missing, open, perSecond, p50Ms})
      .catch(() => undefined)
    if (process.stderr.isTTY && !this.quiet && !this.asJson)
      process.stderr.write(
        `\r  ${perSecond}/s  acked ${formatCount(acked)}  read back ${formatCount(readBack)}  missing ${formatCount(missing)}  open ${open}  p50 ${p50Ms} ms  `,
      )
  }

  private print(t: LoadTotals): void {
    if (this.asJson) {
      this.json({...t, missing: t.missing.length, missingValues: t.missing.slice(0, 20)})
      return
    }
    this.out(line(t))
    for (const value of t.missing.slice(0, 20)) this.out(`  missing ${value}`)
  }

  private verdict(t: LoadTotals, acks: string, lastError: string | undefined): ExitCode {
    const unknown = (code: string, message: string): ChronikError =>
      new ChronikError(code, EXIT.unknown, message, {next: 'chronik status'})
    const cause = lastError === undefined ? '' : ` Last error: ${lastError}.`
    switch (judgeLoad(t, {awaitsAcks: acks !== '0'})) {
      case 'pass':
        return EXIT.ok
      case 'fail':
        return EXIT.failed
      case 'deleted':
        throw unknown(
          'CHRONIK_DELETED',
          `${formatCount(t.deleted)} of the acknowledged records were deleted before they were read back, by retention or by another client.`,
        )
      case 'unread':
        throw unknown(
          'CHRONIK_UNREAD',
          `Not everything could be read back within ${formatDuration(this.timeoutMs)}.${cause}`,
        )
      case 'nothing acknowledged':
        throw unknown('CHRONIK_UNPROVEN', `The load proved nothing: no write was acknowledged.${cause}`)
    }
  }

  private lost(f: LoadFigures): ChronikError {
    return new ChronikError(
      'CHRONIK_CLUSTER_GONE',
      EXIT.labState,
      `The cluster went away: ${formatCount(f.acked)} acknowledged, ${formatCount(f.readBack)} of them read back by then.`,
      {next: 'chronik cluster up'},
    )
  }
}

/**
 * Records the load for `verify session`. That command makes its own final read, unless the load has consumed the
 * messages. The reads that follow a store or a queue have no order to check.
 */
function recorderOf(snapshot: ClusterSnapshot, tag: string): (operation: CompletedOperation) => void {
  const record = new LoadRecord(snapshot.dir, tag)
  const {lacks = {}} = contractOf(snapshot)
  return operation => {
    const isNeeded = operation.do === 'send' || (operation.isFinal ? lacks['repeatable-reads'] : !lacks.offsets)
    if (isNeeded) record.add(operation)
  }
}

type Transport = Pick<CountedLoadSpec, 'partitions' | 'client'>

function throughOwn(own: OwnClient, names: readonly string[]): Transport {
  const create = async (topic: string): Promise<LogAddress[]> =>
    (await own.create(topic, PARTITIONS)).map(partition => ({topic, partition}))
  return {
    partitions: async () => (await Promise.all(names.map(create))).flat(),
    client: log => overLogClient(own.open(), log),
  }
}

function line(t: LoadTotals): string {
  const parts = [
    `${formatCount(t.acked)} acknowledged`,
    `${formatCount(t.readBack)} read back`,
    `${formatCount(t.missing.length)} missing`,
    ...(t.deleted > 0 ? [`${formatCount(t.deleted)} deleted since`] : []),
    `${formatCount(t.twice)} twice`,
    ...(t.misplaced > 0 ? [`${formatCount(t.misplaced)} misplaced`] : []),
    `${formatCount(t.unanswered)} without a response`,
    `p50 ${t.p50Ms} ms`,
  ]
  return parts.join(', ')
}
