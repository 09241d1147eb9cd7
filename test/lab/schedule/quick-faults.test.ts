import {once} from 'node:events'
import {expect, it} from 'vitest'
import {ChronikError, EXIT} from '../../../src/base/errors.ts'
import {QuickFaults} from '../../../src/lab/schedule/quick-faults.ts'

function quickFaults(start = async (): Promise<unknown> => undefined) {
  const actions: Array<{do: string; faults?: string[]; skipProbes?: boolean}> = []
  const act = async (action: {do: string}) => {
    const event = actions.push(action)
    if (action.do === 'start') await start()
    return {did: [{node: 1, event, outcome: 'applied'}]}
  }
  return {actions, quick: new QuickFaults({act, losesPower: false} as never, {add: () => undefined})}
}
const isolate = (node: number) => [{do: 'partition' as const, who: {nodes: [node]}}]

it('a change of the network skips the probes, and heals earlier faults only once the new ones are in force', async () => {
  const {actions, quick} = quickFaults()
  await quick.changeNetwork(isolate(1))
  await quick.changeNetwork(isolate(2), true)
  await quick.changeNetwork(isolate(3))
  expect(actions.map(action => action.faults ?? action.skipProbes)).toEqual([true, true, true, ['f1', 'f2']])
})

it('no second node is killed while one restarts', async () => {
  const starting = new AbortController()
  const {actions, quick} = quickFaults(() => once(starting.signal, 'abort'))
  expect([quick.bounce([1]), quick.bounce([2])]).toEqual([true, false])
  await expect.poll(() => actions.map(action => action.do)).toEqual(['kill', 'start'])
  starting.abort()
  await quick.restarted()
})

it.each([
  ['CHRONIK_NODE_FAILED', undefined],
  ['CHRONIK_NOT_UP', 'CHRONIK_NOT_UP'],
])('a start that ends with %s throws %s', async (code, thrown) => {
  const {quick} = quickFaults(() => Promise.reject(new ChronikError(code, EXIT.environment, 'no')))
  quick.bounce([1])
  expect(await quick.restarted().catch(error => error.code)).toBe(thrown)
})
