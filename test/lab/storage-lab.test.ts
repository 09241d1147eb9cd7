import {describe, expect, it} from 'vitest'
import storage from '../../labs/storage.ts'
import type {ClusterState, Condition, LabContext} from '../../src/lab/api.ts'
import {onlyStep} from './only-step.ts'

/** It writes a range of zeros into each kind of file. */
const ZEROS_STEP = 4

interface Story {
  /** When a client deletes the topic of the damaged log. */
  deleted: 'before the start' | 'before the repair' | 'never'
  /** The topic vanishes at that time although no client asked for it. */
  unasked?: true
  /** n2 opens the damaged log as if it were whole. */
  opens?: true
  /** Whether n2 refuses the log while its topic exists. */
  refuses: boolean
  repair: 'repaired' | 'nothing to repair'
  /** n2 does not start. */
  startError?: {reason?: string}
}

/** n1 leads. Zeros at the end of n2's groups.log take the line of a log away. Gives the results of the lab's checks. */
async function judged({deleted, unasked, opens, refuses, repair, startError}: Story): Promise<unknown[]> {
  const damage = {file: 'wal/t/0/wal_0_0.log', at: 512}
  let topics = deleted === 'before the start' ? [] : [{name: 't', id: 'id of t'}]
  const log = {group: 't/0', topicId: 'id of t'}
  const state = () => ({
    readings: [
      {node: 1, live: {topics, refused: []}},
      {node: 2, live: {topics: [], groups: opens ? [log] : [], refused: refuses && topics.length > 0 ? [damage] : []}},
    ],
    of: (node: number) => ({serving: node === 1}),
  })
  const seen = async <T>(condition: Condition<T>) => condition(state() as unknown as ClusterState) || undefined
  const nothing = async () => undefined
  let isDamaged = false
  const node = {
    id: 2,
    kill: async () => {
      isDamaged = false
    },
    start: async () => isDamaged && startError && Promise.reject(startError),
    caughtUp: () => true,
    files: {all: () => [{file: 'groups.log', bytes: 100}]},
    disk: async () => {
      isDamaged = true
      return {groups: [{...log, damage: [damage]}]}
    },
  }
  const act = async (action: {do: string}) => {
    if (action.do === 'repair' && deleted === 'before the repair') topics = []
    return {did: [{outcome: repair === 'repaired' ? 'applied' : 'unchanged'}], lines: []}
  }
  const results: unknown[] = []
  // Each title begins with the kind of its file. Only `groups.log` is there, and its first check names it.
  let kind: string | undefined
  const that = (what: string, holds: unknown) => {
    if (what.includes('groups.log')) kind ??= what.split(':')[0]
    if (kind && what.startsWith(kind)) results.push(holds)
  }
  const context = {
    seed: 1,
    cluster: {
      hooks: {awaitCatchUp: async () => 1},
      failoverTimeoutMs: 1,
      has: () => true,
      nodes: [node],
      brokers: [node],
      follower: async () => node,
      seen,
      until: seen,
      act,
    },
    load: {start: nothing, stopTopicClients: nothing, acknowledged: nothing, group: nothing},
    topics: {create: nothing, remove: nothing, wasAskedToRemove: (name: string) => name === 't' && !unasked},
    check: Object.assign(async () => [], {that, notApplicable: (what: string) => that(what, 'n/a')}),
    step: onlyStep(ZEROS_STEP),
    note: nothing,
  }
  await storage.run(context as unknown as LabContext)
  return results
}

describe('verify storage, while clients delete topics', () => {
  it('does not expect a node to refuse the log of a deleted topic', async () => {
    expect(await judged({deleted: 'before the start', refuses: true, repair: 'nothing to repair'})).toEqual(['n/a'])
  })

  it('does not expect the repair of a log whose topic was deleted after it was refused', async () => {
    const results = await judged({deleted: 'before the repair', refuses: true, repair: 'nothing to repair'})
    expect(results).toEqual([true, 'n/a'])
  })

  it.each([
    ['a topic that is gone although nobody deleted it', {unasked: true}],
    ['a node that has opened the damaged log before it heard of the deletion', {opens: true}],
  ] as const)('does not excuse %s', async (_, wrong) => {
    const results = await judged({deleted: 'before the start', refuses: false, repair: 'nothing to repair', ...wrong})
    expect(results).toContain(false)
  })

  it('passes a log that is refused and repaired', async () => {
    expect(await judged({deleted: 'never', refuses: true, repair: 'repaired'})).toEqual([true, true])
  })

  it.each([
    ['refused', true],
    [undefined, false],
  ])('a start that fails with the reason %s is a refusal: %s', async (reason, isRefusal) => {
    const [refusal] = await judged({deleted: 'never', refuses: true, repair: 'repaired', startError: {reason}})
    expect(refusal).toBe(isRefusal)
  })

  it('fails a node that does not refuse the log of a topic that the leader knows', async () => {
    expect(await judged({deleted: 'never', refuses: false, repair: 'nothing to repair'})).toEqual([undefined, false])
  })
})
