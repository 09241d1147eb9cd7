import type {NodeSettings} from '../../../base/contracts/node-config.ts'
import {keepsValues} from '../../../base/ids.ts'
import type {Io} from '../../../base/io/ports.ts'
import type {Configs} from '../backend.ts'
import {CLEANER_BACKOFF_MS, type CompactionPolicy, compactionPolicy, compacts} from './compaction-rule.ts'
import type {Deletion, PartitionReplica} from './partition.ts'
import {deletesOld, type RetentionPolicy} from './retention-rule.ts'

/**
 * Between two checks, the wall clock may be ahead of the monotonic clock by at most this. If it jumps further, it is
 * not trusted.
 */
const JUMP_MS_MAX = 60_000

/** Disables compaction and tombstone removal by age. */
const AGELESS = {maxLagMs: Number.POSITIVE_INFINITY, deleteRetentionMs: Number.POSITIVE_INFINITY}

/**
 * The bounds of `log.cleaner.backoff.ms`. With 0, a node would do nothing else. A change applies only after the current
 * pause, which must therefore be bounded.
 */
const BACKOFF_MS = {min: 50, max: 300_000}

/** A node's current replicas and configs. */
export interface RetentionHost {
  /** Undefined: the topic does not exist any more. */
  topicConfigs(topic: string): Configs | undefined
  brokerConfigs(): Configs
  replicas(): Iterable<PartitionReplica>
  /** The read barrier of the metadata: true when the configs include every change that was acknowledged before. */
  caughtUp(): Promise<boolean>
}

/**
 * Enforces retention and compaction on the partitions that this node leads. As in Kafka, there are two timers: the
 * retention check deletes by age and size, the cleaner by key. The retention check also compacts, so one cluster
 * setting speeds up both.
 */
export class Retention {
  readonly #io: Pick<Io, 'clock' | 'log'>
  readonly #settings: NodeSettings
  readonly #host: RetentionHost
  /** How far the wall clock was ahead of the monotonic clock at the last check. */
  #aheadMs: number
  /** The last check found that the wall clock had jumped. */
  #hadJumped = false
  #stopped = false

  constructor(io: Pick<Io, 'clock' | 'log'>, settings: NodeSettings, host: RetentionHost) {
    this.#io = io
    this.#settings = settings
    this.#host = host
    this.#aheadMs = io.clock.wallMs() - io.clock.monotonicMs()
    this.#repeat(
      () => settings['log.retention.check.interval.ms'],
      () => this.#check(),
    )
    this.#repeat(
      () => this.#backoffMs(),
      () => this.#clean(),
    )
  }

  stop(): void {
    this.#stopped = true
  }

  #repeat(afterMs: () => number, work: () => void): void {
    this.#io.clock.after(afterMs(), () => {
      if (this.#stopped) return
      work()
      this.#repeat(afterMs, work)
    })
  }

  #backoffMs(): number {
    const wanted = Number(this.#host.brokerConfigs()['log.cleaner.backoff.ms'] ?? CLEANER_BACKOFF_MS)
    return Math.min(Math.max(wanted, BACKOFF_MS.min), BACKOFF_MS.max)
  }

  /** How far the wall clock has moved ahead since the last check. */
  #jumpMs(): number {
    return this.#io.clock.wallMs() - this.#io.clock.monotonicMs() - this.#aheadMs
  }

  #check(): void {
    const jumpMs = this.#jumpMs()
    this.#aheadMs += jumpMs
    this.#hadJumped = jumpMs > JUMP_MS_MAX
    if (this.#hadJumped) {
      const nextMs = this.#settings['log.retention.check.interval.ms']
      const until = `nothing is deleted for its age until the next look, ${nextMs} ms from now`
      this.#io.log('WARN', `the clock went ${Math.round(jumpMs / 1_000)} s ahead at once: ${until}`)
    }
    const nowMs = this.#io.clock.wallMs()
    const trustsClock = !this.#hadJumped
    for (const replica of this.#host.replicas()) if (this.#policy(replica.topic)) replica.retryTrimming()
    void this.#deleteDue(replica => {
      const policy = this.#policy(replica.topic)
      return policy && replica.dueRetention(trustsClock ? policy : {...policy, retentionMs: -1}, nowMs)
    })
    this.#clean()
  }

  #clean(): void {
    const trustsClock = !this.#hadJumped && this.#jumpMs() <= JUMP_MS_MAX
    const nowMs = this.#io.clock.wallMs()
    for (const replica of this.#host.replicas()) if (this.#compaction(replica.topic)) replica.retryCompaction()
    void this.#deleteDue(replica => {
      const policy = this.#compaction(replica.topic)
      return policy && replica.dueCompaction(trustsClock ? policy : {...policy, ...AGELESS}, nowMs)
    })
  }

  /**
   * A node can lead a partition while its copy of the metadata is stale, and so lacks an acknowledged change that keeps
   * the records. It therefore decides again after the read barrier. The barrier wakes the metadata group, so it is used
   * only if something is due.
   */
  async #deleteDue(dueIn: (replica: PartitionReplica) => Deletion | undefined): Promise<void> {
    if (![...this.#host.replicas()].some(dueIn)) return
    const isCurrent = await this.#host.caughtUp()
    if (!isCurrent || this.#stopped) return
    for (const replica of this.#host.replicas()) dueIn(replica)?.propose()
  }

  #compaction(topic: string): CompactionPolicy | undefined {
    const configs = this.#host.topicConfigs(topic)
    return configs && !keepsValues(topic) && compacts(configs) ? compactionPolicy(configs) : undefined
  }

  #policy(topic: string): RetentionPolicy | undefined {
    const configs = this.#host.topicConfigs(topic)
    if (!configs || keepsValues(topic) || !deletesOld(configs)) return undefined
    return {
      retentionMs: Number(configs['retention.ms'] ?? this.#settings['retention.ms']),
      retentionBytes: Number(configs['retention.bytes'] ?? this.#settings['retention.bytes']),
    }
  }
}
