import {expect, it, vi} from 'vitest'
import {SeededRandom} from '../../../../src/base/random.ts'
import {Journal} from '../../../../src/cluster/supervisor/journal.ts'
import {transfer} from '../../../../src/cluster/supervisor/verbs/transfer.ts'
import type {ActionContext, Cluster} from '../../../../src/cluster/supervisor/verbs/verb.ts'
import type {EngineTransfer} from '../../../../src/engines/engine.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

/** Asks n1. `states` has one word for each node. */
async function ask(states: string[], send: EngineTransfer, group?: string) {
  const nodes = states.map((state, at) => ({config: {node: at + 1}, state, running: state !== 'killed'}))
  const cluster = {
    nodes,
    transfer: send,
    metadataGroup: 'meta/0',
    journal: new Journal(tempDir()),
    random: new SeededRandom('1'),
    votersOf: (name: string) => (name === 'meta/0' ? [1, 2, 3] : [1, 4]),
    chosen: async () => [nodes[0]],
  } as unknown as Cluster
  const context = {by: {name: 'the test', pid: 1}} as ActionContext
  return (await transfer.run({do: 'transfer', who: {nodes: [1]}, group}, cluster, context)).did[0]
}

it('chooses a running voter of the group as the successor', async () => {
  const send = vi.fn<EngineTransfer>()
  const states = ['up', 'killed', 'up', 'up']
  expect((await ask(states, send)).outcome).toBe('applied')
  await ask(states, send, 'orders/0')
  expect(send.mock.calls.map(([, request]) => request)).toEqual([
    {group: 'meta/0', to: 3},
    {group: 'orders/0', to: 4},
  ])
})

it('changes nothing if the node refuses, or if no other voter runs', async () => {
  const refuse = () => Promise.reject(new Error('not the leader'))
  expect(await ask(['up', 'up'], refuse)).toMatchObject({outcome: 'unchanged', note: 'not the leader'})
  expect(await ask(['up', 'killed'], vi.fn())).toMatchObject({outcome: 'unchanged'})
})
