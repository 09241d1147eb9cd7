import {describe, expect, it} from 'vitest'
import upgrade from '../../labs/upgrade.ts'
import type {LabContext} from '../../src/lab/api.ts'

const COORDINATED = '__transaction_state/0'
const NEW_COORDINATORS = 'with new coordinators and old leaders'

/**
 * Runs the step in which n1 and n2 have the new release, and n3 the old one. Returns the results of its checks with new
 * coordinators.
 * @param fences How often a new coordinator loses its leadership to n3 while the lab waits for commits.
 * @param stalls No transaction is committed while a new node is the coordinator.
 */
async function resultsWith({fences, stalls}: {fences: number; stalls: boolean}): Promise<unknown[]> {
  const nothing = async () => undefined
  const nodes = [1, 2, 3].map(id => ({id, stop: nothing, caughtUp: () => true}))
  const leaders = new Map<string, number>()
  const hasNewCoordinator = () => (leaders.get(COORDINATED) ?? 3) !== 3
  const state = {readings: [{live: {partitions: [{topic: '__transaction_state', partition: 0}]}}]}
  const results: unknown[] = []
  let fencesLeft = fences
  const context = {
    cluster: {
      failoverTimeoutMs: 1,
      has: () => true,
      nodes,
      brokers: nodes,
      controllers: nodes,
      until: async (condition: (seen: unknown) => unknown) => condition(state),
      replicas: async () => nodes,
      leader: async (group: string) => nodes.find(({id}) => id === leaders.get(group)),
    },
    load: {
      start: nothing,
      acknowledged: nothing,
      before: nothing,
      group: (partition: number) => `t/${partition}`,
      async committed(wanted: number) {
        if (hasNewCoordinator() && fencesLeft-- > 0) leaders.set(COORDINATED, 3)
        return stalls && hasNewCoordinator() ? 0 : wanted
      },
    },
    logs: {transferLeadership: async (group: string, node: number) => leaders.set(group, node).has(group)},
    check: Object.assign(nothing, {
      that: (what: string, holds: unknown) => what.endsWith(NEW_COORDINATORS) && results.push(holds),
    }),
    step: async (title: unknown, run: () => Promise<void>) => JSON.stringify(title).includes('both releases') && run(),
  }
  await upgrade.run(context as unknown as LabContext)
  return results
}

describe('the upgrade suite with leaders on both releases', () => {
  it('passes if transactions are committed while the leaders stay in place', async () => {
    expect(await resultsWith({fences: 0, stalls: false})).toEqual([true])
  })

  it('finds a stall that the loss of a leadership has hidden in the first attempt', async () => {
    expect(await resultsWith({fences: 1, stalls: true})).toEqual([true, false])
  })

  it('is unknown if the leaders never stay in place', async () => {
    expect(await resultsWith({fences: Infinity, stalls: true})).toEqual([true, true, true, undefined])
  })
})
