// Topics, offsets and time in memory. The exports replace the modules through which `verify app` reaches a cluster.
import {vi} from 'vitest'
import {partitionName} from '../../../src/app/checks/evidence.ts'
import type {TopicPartition} from '../../../src/app/members.ts'
import type {Outputs} from '../../../src/app/outputs.ts'
import type {Sender} from '../../../src/app/senders.ts'
import type {Content} from '../../../src/app/serde/serde.ts'
import {partitionsOf} from '../../../src/app/spec.ts'
import type {KafkaRecord} from '../../../src/protocol/kafka/record-batch.ts'

export const TICK_MS = 500
/** The limit of the whole lab. */
const RUN_MS_MAX = 3_600_000

interface Log {
  records: Content[]
  start: number
  committed?: number
}

export const logs = new Map<string, Log>()

export function logOf(at: TopicPartition): Log {
  const log = logs.get(partitionName(at)) ?? {records: [], start: 0}
  logs.set(partitionName(at), log)
  return log
}

/** Needs fake timers. Time passes only while something waits. */
export const timeoutClock = {
  countedSince: (sinceMs: number): number => performance.now() - sinceMs,
  cpuWaits: (): [] => [],
  start(ms: number): {isOver: boolean} {
    const endMs = performance.now() + ms
    return {
      get isOver(): boolean {
        return performance.now() >= endMs
      },
    }
  },
  async until(holds: () => unknown, {withinMs}: {withinMs: number}): Promise<true | undefined> {
    for (const endMs = performance.now() + withinMs; !(await holds()); vi.advanceTimersByTime(TICK_MS)) {
      if (performance.now() >= endMs) return undefined
      if (performance.now() > RUN_MS_MAX) throw new Error('the run does not end')
    }
    return true
  },
}

export const admin = {
  createTopics: async () => [],
  removeMembers: async () => undefined,
  wipe: async () => logs.clear(),
  async expire(_: unknown, topics: string[]): Promise<void> {
    for (const log of partitionsOf(topics).map(logOf))
      Object.assign(log, {start: log.records.length, committed: undefined})
  },
}

export function topicSender(): Sender {
  return {
    batchMax: 200,
    queueOf: partitionName,
    send: async batch => ({
      result: 'ok',
      offset: logOf(batch[0].input).records.push(...batch.map(p => p.record)) - batch.length,
    }),
  }
}

export class Readers {
  readonly #outputs: Outputs
  readonly #positions = new Map<string, TopicPartition & {offset: number}>()
  readonly #timer = setInterval(() => void this.mark(), TICK_MS)

  constructor(_: unknown, outputs: Outputs) {
    this.#outputs = outputs
  }

  follow(at: TopicPartition): void {
    if (!this.#positions.has(partitionName(at)))
      this.#positions.set(partitionName(at), {...at, offset: logOf(at).start})
  }

  async mark(): Promise<() => boolean> {
    for (const at of this.#positions.values())
      for (const record of logOf(at).records.slice(at.offset))
        this.#outputs.record(at.topic, at.partition, {...record, offset: at.offset++} as KafkaRecord)
    return () => true
  }

  stop(): void {
    clearInterval(this.#timer)
  }
}
