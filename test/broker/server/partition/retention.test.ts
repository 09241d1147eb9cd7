import {beforeEach, describe, expect, it, type Mock, vi} from 'vitest'
import {DEFAULT_SETTINGS} from '../../../../src/base/contracts/node-config.ts'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import type {CompactionPolicy} from '../../../../src/broker/server/partition/compaction-rule.ts'
import type {PartitionReplica} from '../../../../src/broker/server/partition/partition.ts'
import {Retention} from '../../../../src/broker/server/partition/retention.ts'
import type {RetentionPolicy} from '../../../../src/broker/server/partition/retention-rule.ts'
import {FakeClock} from '../../../helpers/fake-clock.ts'
import {FLAGS_OFF} from '../metadata/flags-off.ts'

const EVERY = DEFAULT_SETTINGS['log.retention.check.interval.ms']

/** A clock whose wall time a test moves by itself. */
class MovedClock extends FakeClock {
  aheadMs = 0

  override wallMs(): number {
    return super.wallMs() + this.aheadMs
  }
}

describe('retention', () => {
  let clock: MovedClock
  let lines: string[]
  let asked: Array<[string, RetentionPolicy]>
  let compacted: Array<[string, CompactionPolicy]>
  let image: MetadataImage
  let retention: Retention
  let retried: string[]
  let isDue: boolean
  let caughtUp: Mock<() => Promise<boolean>>

  beforeEach(() => {
    clock = new MovedClock()
    lines = []
    asked = []
    compacted = []
    retried = []
    isDue = true
    caughtUp = vi.fn(async () => true)
    image = new MetadataImage()
    const create = (topic: string, configs: Record<string, string>): void => {
      image.apply({id: '', do: 'create-topic', ...FLAGS_OFF, topic, topicId: topic, replicas: [[1]], configs})
    }
    create('plain', {})
    create('own', {'retention.ms': '5', 'retention.bytes': '7'})
    create('keyed', {'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0.1', 'delete.retention.ms': '9'})
    create('both', {'cleanup.policy': 'compact,delete', 'min.compaction.lag.ms': '3', 'max.compaction.lag.ms': '4'})
    create('__consumer_offsets', {})
    const replicas = [...image.topics.keys(), 'deleted'].map(topic => ({
      topic,
      retryTrimming: () => retried.push(`trimming of ${topic}`),
      retryCompaction: () => retried.push(`compaction of ${topic}`),
      dueRetention: (policy: RetentionPolicy) => (isDue ? {propose: () => asked.push([topic, policy])} : undefined),
      dueCompaction: (policy: CompactionPolicy) =>
        isDue ? {propose: () => compacted.push([topic, policy])} : undefined,
    })) as unknown as PartitionReplica[]
    const log = (_level: string, line: string): void => void lines.push(line)
    retention = new Retention({clock, log}, DEFAULT_SETTINGS, {
      topicConfigs: topic => image.configsOf(topic, 1),
      brokerConfigs: () => image.configs.ofBroker(1),
      replicas: () => replicas,
      caughtUp,
    })
  })

  const own = {retentionMs: 5, retentionBytes: 7}
  const usual = {retentionMs: 604_800_000, retentionBytes: -1}
  const keyed = {minDirtyRatio: 0.1, minLagMs: 0, maxLagMs: Number.POSITIVE_INFINITY, deleteRetentionMs: 9}
  const both = {minDirtyRatio: 0.5, minLagMs: 3, maxLagMs: 4, deleteRetentionMs: 86_400_000}

  it("each topic's own bounds, else the node's; nothing of what is kept by key, or is no topic any more", async () => {
    await clock.advance(EVERY - 1)
    expect(asked).toEqual([])
    await clock.advance(1)
    expect(asked).toEqual([
      ['plain', usual],
      ['own', own],
      ['both', usual],
    ])
    retention.stop()
    await clock.advance(EVERY)
    expect(asked).toHaveLength(3)
  })

  it('the cleaner looks after 15 s, and deletes nothing for its age', async () => {
    await clock.advance(14_999)
    expect(compacted).toEqual([])
    await clock.advance(1)
    expect(compacted).toEqual([
      ['keyed', keyed],
      ['both', both],
    ])
    expect(asked).toEqual([])
  })

  it.each([
    ['1000', 10],
    ['0', 200],
  ])('with a log.cleaner.backoff.ms of %s it looks %i times in 10 s', async (backoff, looks) => {
    image.configs.set('broker', '', {'log.cleaner.backoff.ms': backoff})
    await clock.advance(15_000)
    compacted.length = 0
    await clock.advance(10_000)
    expect(compacted.filter(([topic]) => topic === 'keyed')).toHaveLength(looks)
  })

  it('a retention check compacts, too', async () => {
    image.configs.set('broker', '1', {'log.cleaner.backoff.ms': '9223372036854775807'})
    await clock.advance(15_000)
    compacted.length = 0
    await clock.advance(EVERY - 15_000)
    expect(compacted.map(([topic]) => topic)).toEqual(['keyed', 'both'])
  })

  it('deletes by the configs that the node has after the read barrier', async () => {
    caughtUp.mockImplementation(async () => {
      image.configs.set('broker', '', {'log.retention.ms': '-1', 'log.cleaner.delete.retention.ms': '77'})
      return true
    })
    await clock.advance(15_000)
    expect(compacted).toContainEqual(['both', {...both, deleteRetentionMs: 77}])
    image.configs.set('broker', '', {'log.retention.ms': '1'})
    await clock.advance(EVERY - 15_000)
    expect(asked).toContainEqual(['plain', {...usual, retentionMs: -1}])
  })

  it('deletes nothing if the read barrier fails, but still completes earlier deletions', async () => {
    caughtUp.mockResolvedValue(false)
    await clock.advance(EVERY)
    expect(asked).toEqual([])
    expect(compacted).toEqual([])
    expect(retried).toEqual(expect.arrayContaining(['trimming of own', 'compaction of keyed']))
  })

  it('does not use the read barrier while nothing is due', async () => {
    isDue = false
    await clock.advance(EVERY)
    expect(caughtUp).not.toHaveBeenCalled()
  })

  it('after a clock that jumped ahead nothing is old until the next look, and that is said', async () => {
    clock.aheadMs = 3_600_000
    await clock.advance(EVERY)
    expect(asked).toEqual([
      ['plain', {...usual, retentionMs: -1}],
      ['own', {...own, retentionMs: -1}],
      ['both', {...usual, retentionMs: -1}],
    ])
    const ageless = {maxLagMs: Number.POSITIVE_INFINITY, deleteRetentionMs: Number.POSITIVE_INFINITY}
    await clock.advance(EVERY - 1)
    expect(new Map(compacted).size).toBe(2)
    for (const [topic, policy] of compacted) expect(policy).toEqual({...(topic === 'both' ? both : keyed), ...ageless})
    expect(lines).toEqual([expect.stringContaining('3600 s')])
    asked.length = 0
    await clock.advance(1)
    expect(asked[1]).toEqual(['own', own])
    expect(compacted.at(-1)).toEqual(['both', both])
    clock.aheadMs = 0
    await clock.advance(EVERY)
    expect(lines).toHaveLength(1)
    retention.stop()
  })
})
