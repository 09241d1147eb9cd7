import {keepsValues} from '../../base/ids.ts'
import type {NodeSettings} from '../../contracts/node-config.ts'
import type {Io} from '../../io/ports.ts'
import type {Configs} from '../backend.ts'
import {type CompactionPolicy, compactionPolicy, compacts} from './compaction-rule.ts'
import type {PartitionReplica} from './partition.ts'
import {deletesOld, type RetentionPolicy} from './retention-rule.ts'

/**
 * Between two checks, the wall clock may be ahead of the monotonic clock by at most this. If it jumps further, it is
 * not trusted.
 */
const JUMP_MS_MAX = 60_000

/** Nothing is compacted, and no tombstone goes, because it is old. */
const AGELESS = {maxLagMs: Number.POSITIVE_INFINITY, deleteRetentionMs: Number.POSITIVE_INFINITY}

/**
 * Regularly removes the records that a topic is not to keep, by age and size or by key, from the partitions that this
 * node leads.
 */
export class Retention {
  readonly #io: Pick<Io, 'clock' | 'log'>
  readonly #settings: NodeSettings
  readonly #configsOf: (topic: string) => Configs | undefined
  readonly #replicas: () => Iterable<PartitionReplica>
  #ahead: number
  #stopped = false

  constructor(
    io: Pick<Io, 'clock' | 'log'>,
    settings: NodeSettings,
    configsOf: (topic: string) => Configs | undefined,
    replicas: () => Iterable<PartitionReplica>,
  ) {
    this.#io = io
    this.#settings = settings
    this.#configsOf = configsOf
    this.#replicas = replicas
    this.#ahead = io.clock.wallMs() - io.clock.monotonicMs()
    this.#later()
  }

  stop(): void {
    this.#stopped = true
  }

  #later(): void {
    this.#io.clock.after(this.#settings['log.retention.check.interval.ms'], () => {
      if (this.#stopped) return
      this.#look()
      this.#later()
    })
  }

  #look(): void {
    const {clock} = this.#io
    const nowMs = clock.wallMs()
    const ahead = nowMs - clock.monotonicMs()
    const jumped = ahead - this.#ahead > JUMP_MS_MAX
    if (jumped) {
      const seconds = Math.round((ahead - this.#ahead) / 1_000)
      const nextMs = this.#settings['log.retention.check.interval.ms']
      const until = `nothing is deleted for its age until the next look, ${nextMs} ms from now`
      this.#io.log('WARN', `the clock went ${seconds} s ahead at once: ${until}`)
    }
    this.#ahead = ahead
    for (const replica of this.#replicas()) {
      const policy = this.#policy(replica.topic)
      if (policy) replica.retain(jumped ? {...policy, retentionMs: -1} : policy, nowMs)
      const compaction = this.#compaction(replica.topic)
      if (compaction) replica.compact(jumped ? {...compaction, ...AGELESS} : compaction, nowMs)
    }
  }

  #compaction(topic: string): CompactionPolicy | undefined {
    const configs = this.#configsOf(topic)
    return configs && !keepsValues(topic) && compacts(configs) ? compactionPolicy(configs) : undefined
  }

  #policy(topic: string): RetentionPolicy | undefined {
    const configs = this.#configsOf(topic)
    if (!configs || keepsValues(topic) || !deletesOld(configs)) return undefined
    return {
      retentionMs: Number(configs['retention.ms'] ?? this.#settings['retention.ms']),
      retentionBytes: Number(configs['retention.bytes'] ?? this.#settings['retention.bytes']),
    }
  }
}
