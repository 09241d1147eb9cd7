import {describe, expect, it} from 'vitest'
import {shrink} from '../../../../../src/search/crash/subjects/adapter/shrink.ts'
import {
  sentSteps,
  stepsOf,
  type Workload,
  type Write,
} from '../../../../../src/search/crash/subjects/adapter/workload.ts'

const stepsFrom = (...requests: string[]) =>
  stepsOf(
    requests.map((request, nth) => ({number: nth + 1, request: request.split(' ')})),
    ({number}) => number,
  )
const textOf = (workload: Workload | undefined) =>
  workload &&
  sentSteps(workload).map(({action}) =>
    typeof action === 'string' ? action : `${action.intent} ${action.keys?.join() ?? action.reach} ${action.bytes}`,
  )
const writesOf = (workload: Workload) =>
  sentSteps(workload).flatMap(({action}): Write[] => (typeof action === 'string' ? [] : [action]))
const big = 'x'.repeat(9_000)
const puts = Array.from({length: 30}, (_, nth) => `put key${nth} ${big}`)

describe('the steps of a run', () => {
  it('leave out reads, and have one step for a reopening', () => {
    const steps = stepsFrom('open', 'put k vv', 'get k', 'close', 'open', 'keys', 'maintain', 'close')
    expect(textOf({steps, hasShortKeys: true})).toEqual(['add a 2', 'reopen', 'maintain'])
  })

  it('count the entries of a log from its end', () => {
    const steps = stepsFrom('append 1 a b c', 'append 4 d', 'truncate 2 e', 'truncate 2 f')
    expect(textOf({steps, hasShortKeys: true})).toEqual(['batch 3 1', 'add 1 1', 'replace 3 1', 'replace 1 1'])
  })

  it('delete no key whose write has been left out', () => {
    const steps = stepsFrom('put k v', 'put other v', 'delete k', 'delete other').slice(1)
    expect(textOf({steps, hasShortKeys: false})).toEqual(['add other 1', 'remove other 1'])
  })
})

describe('shrinking', () => {
  const shrunk = async (requests: string[], fails: (workload: Workload) => boolean, trialsMax = Infinity) => {
    let trials = 0
    const options = {needed: [], mayGoOn: () => trials < trialsMax}
    return shrink(stepsFrom(...requests), {...options, fails: async workload => ++trials > 0 && fails(workload)})
  }

  it('keeps only the requests that the failure needs, with short keys and values', async () => {
    const deletes = (workload: Workload) => writesOf(workload).some(({intent}) => intent === 'remove')
    const requests = [...puts.slice(0, 20), 'delete key7', ...puts.slice(20)]
    expect(textOf(await shrunk(requests, deletes))).toEqual(['add a 1', 'remove a 1'])
  })

  it('keeps a value as large as the failure needs', async () => {
    const spansPages = (workload: Workload) => writesOf(workload).some(({bytes}) => bytes > 4_096)
    expect(textOf(await shrunk([...puts, `batch k ${big} l ${big}`], spansPages))).toEqual(['add a 5000'])
  })

  it('keeps long keys if the failure needs them', async () => {
    const hasKey = (workload: Workload) => writesOf(workload).some(({keys}) => keys?.includes('key3'))
    expect(textOf(await shrunk(puts, hasKey))).toEqual(['add key3 1'])
  })

  it('returns a workload that has failed, whenever its budget ends', async () => {
    const fails = (workload: Workload) => writesOf(workload).length >= 7
    for (let trialsMax = 0; trialsMax < 40; trialsMax++) {
      const workload = await shrunk(puts, fails, trialsMax)
      expect(workload === undefined ? trialsMax < 3 : fails(workload)).toBe(true)
    }
  })

  it('shrinks a race that only every third run of a workload shows', async () => {
    const runs = new Map<string, number>()
    const fails = async (workload: Workload) => {
      const key = JSON.stringify(textOf(workload))
      runs.set(key, (runs.get(key) ?? 0) + 1)
      return runs.get(key) === 3
    }
    const options = {needed: [], mayGoOn: () => true, fails}
    expect(await shrink(stepsFrom(...puts), options)).toBeUndefined()
    expect(textOf(await shrink(stepsFrom(...puts), {...options, trials: 5}))?.length).toBeLessThanOrEqual(2)
  })

  it('returns nothing if no workload fails', async () => {
    expect(await shrunk(puts, () => false)).toBeUndefined()
  })
})
