import {describe, expect, it} from 'vitest'
import upgrade from '../../labs/upgrade.ts'
import type {LabContext} from '../../src/lab/api.ts'
import {onlyStep} from './only-step.ts'

const COORDINATED = '__transaction_state/0'
/** It follows the upgrades of n1 and n2. */
const MIXED_STEP = 3

type Behaviour = {fences: number; stalls: boolean; returns?: boolean}

/**
 * Runs the step in which n1 and n2 have the new release, and n3 the old one. Returns the results of its checks with new
 * coordinators.
 * @param fences How often a new coordinator loses its leadership to n3 while the lab waits for commits.
 * @param stalls No transaction is committed while a new node is the coordinator.
 * @param returns The leadership returns after the commits, as it does with Kafka's automatic leader rebalance.
 */
async function resultsWith({fences, stalls, returns = false}: Behaviour): Promise<unknown[]> {
  const nothing = async () => undefined
  const nodes = [1, 2, 3].map(id => ({id, stop: nothing, caughtUp: () => true}))
  const coordinated = {topic: '__transaction_state', partition: 0, leader: 3, epoch: 0, replicas: [1, 2, 3]}
  const partitions = [coordinated, ...[0, 1, 2].map(partition => ({...coordinated, topic: 't', partition}))]
  const elect = (group: string, leader: number) => {
    const found = partitions.find(({topic, partition}) => `${topic}/${partition}` === group)!
    if (found.leader !== leader) Object.assign(found, {leader, epoch: found.epoch + 1})
    return true
  }
  const hasNewCoordinator = () => coordinated.leader !== 3
  const observe = async (condition: (seen: unknown) => unknown) =>
    condition({readings: nodes.map(({id}) => ({node: id, live: {partitions}}))}) || undefined
  const results: unknown[] = []
  let fencesLeft = fences
  const context = {
    cluster: {
      hooks: {awaitCatchUp: async () => 1},
      failoverTimeoutMs: 1,
      has: () => true,
      nodes,
      brokers: nodes,
      controllers: nodes,
      until: observe,
      seen: observe,
      replicas: async () => nodes,
    },
    load: {
      start: nothing,
      acknowledged: nothing,
      before: nothing,
      group: (partition: number) => `t/${partition}`,
      async committed(wanted: number) {
        const placed = coordinated.leader
        if (hasNewCoordinator() && fencesLeft-- > 0) elect(COORDINATED, 3)
        const committed = stalls && hasNewCoordinator() ? 0 : wanted
        if (returns) elect(COORDINATED, placed)
        return committed
      },
    },
    logs: {transferLeadership: async (group: string, node: number) => elect(group, node)},
    check: Object.assign(nothing, {
      that: (_what: string, holds: unknown) => results.push(holds),
    }),
    step: onlyStep(MIXED_STEP),
  }
  await upgrade.run(context as unknown as LabContext)
  const [withOldCoordinators, ...withNewOnes] = results
  expect(withOldCoordinators).toBe(true)
  return withNewOnes
}

describe('the upgrade suite with leaders on both releases', () => {
  it('passes if transactions are committed while the leaders stay in place', async () => {
    expect(await resultsWith({fences: 0, stalls: false})).toEqual([true])
  })

  it('finds a stall that the loss of a leadership has hidden in the first attempt', async () => {
    expect(await resultsWith({fences: 1, stalls: true})).toEqual([true, false])
  })

  it('finds a stall that a leadership has hidden by leaving and returning', async () => {
    expect(await resultsWith({fences: 1, stalls: true, returns: true})).toEqual([true, false])
  })

  it('is unknown if the leaders never stay in place', async () => {
    expect(await resultsWith({fences: Infinity, stalls: true})).toEqual([true, true, true, undefined])
  })
})
