import {describe, expect, it, onTestFinished, vi} from 'vitest'
import type {GeneratedCalls} from '../../../src/base/contracts/generated-calls.ts'
import type {RestartCase} from '../../../src/base/contracts/restart-case.ts'
import {conclude} from '../../../src/checks/conclusion.ts'
import type {Judgement} from '../../../src/checks/verdict.ts'
import {workOf} from '../../../src/checks/work-of-verdicts.ts'
import {acceptedReport} from '../../../src/report/accepted-findings.ts'
import {Batches} from '../../../src/search/restart/batch.ts'
import {filesOf} from '../../../src/search/restart/finding/files.ts'
import {RestartSearch, type SearchHost} from '../../../src/search/restart/search.ts'
import type {EngineCalls, Exit, Servers} from '../../../src/search/restart/server.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

type Item = {value: number; sealed?: boolean; pinned?: boolean}
type Store = Map<string, Record<string, Item>>

interface Program {
  calls?: Partial<GeneratedCalls<Store, Store>>
  /** What a restart does to each item. */
  recover?(item: Item, server: number): Item | 'exit'
  /** The time of the search ends in this restart, counted from 1. */
  endsInRestart?: number
  /** It has three nodes, which print this line at each start. */
  clusterPrints?: string
  controlMinMs?: number
  /** Called at each start, with the number of earlier ones on that server. */
  started?(store: Store, earlier: number): void
}

const FOR_MS = 600_000
const OPTIONS = {
  key: {enum: ['a', 'b']},
  value: {type: 'integer'},
  sealed: {enum: [true]},
  pinned: {enum: [true]},
} as const

function serversOf(
  {calls, recover = item => item, endsInRestart, clusterPrints, started, controlMinMs = 5}: Program,
  endTime: () => void,
): Servers {
  const all: GeneratedCalls<Store, Store> = {
    connect: async store => store,
    calls: [
      {
        name: 'put',
        arguments: {properties: OPTIONS, required: ['key', 'value']},
        make: async (store, {key, ...item}, {name}) => void store.set(name, {...store.get(name), [key]: item}),
      },
    ],
    state: async (store, {name}) => store.get(name) ?? {},
    quietMs: 1,
    sequencesPerServer: 10,
    ...calls,
  }
  let [opened, restarts] = [0, 0]
  return {
    calls: all as EngineCalls,
    sizes: [clusterPrints === undefined ? 1 : 3],
    servesWithinMs: 1_000,
    controlMinMs,
    whyNoPowerLoss: 'it has no disk',
    async open({nodes}) {
      const [store, number] = [new Map() as Store, ++opened]
      let exit: Exit | undefined
      let starts = 0
      let output = 'snapshot of an earlier start\n'
      const start = async (): Promise<void> => {
        if (++restarts === endsInRestart) endTime()
        output += `${clusterPrints}\n`
        started?.(store, starts++)
        for (const items of store.values())
          for (const [key, item] of Object.entries(items)) {
            const recovered = recover(item, number)
            if (recovered === 'exit') exit = {message: 'n1 exits', output: [], isCrash: true}
            else items[key] = recovered
          }
      }
      const nothing = async (): Promise<void> => undefined
      return {
        nodes: new Array(nodes).fill(store),
        start,
        end: nothing,
        close: nothing,
        exit: async () => exit,
        output: () => [output],
        export: async () => [],
      }
    },
  }
}

async function searched(program: Program, given: Partial<SearchHost> = {}, only?: RestartCase) {
  const runDir = tempDir()
  const verdicts: Judgement[] = []
  const timers = vi.spyOn(globalThis, 'setTimeout')
  const endTime = (): void => timers.mock.calls.find(([, ms = 0]) => ms > FOR_MS / 2)?.[0]()
  const host = {
    runDir,
    seed: '1',
    workers: 1,
    signal: new AbortController().signal,
    forMs: program.endsInRestart && FOR_MS,
    rerun: String,
    note() {},
    progress() {},
    suspected() {},
    program: 'fake',
  }
  try {
    const servers = serversOf(program, endTime)
    const search = new RestartSearch(servers, {...host, ...given, judged: (_, one) => verdicts.push(one)})
    await (only ? search.check(only) : search.search())
  } finally {
    timers.mockRestore()
  }
  const {exitCode, open} = conclude(workOf(verdicts), {hasTimeLimit: true})
  return {
    exitCode,
    open,
    verdicts,
    findings: verdicts.flatMap(({finding}) =>
      finding?.of === 'restart' ? {...finding.details, dir: finding.dir} : [],
    ),
    counts: verdicts.at(-1)?.restartCounts,
  }
}

const losesSealed = (item: Item): Item => (item.sealed && item.pinned ? {...item, value: -1} : item)

it('passes a program that recovers everything', async () => {
  expect(await searched({})).toMatchObject({exitCode: 0, findings: []})
})

it('reports one bug once, with only the options that it needs', async () => {
  const {exitCode, findings} = await searched({recover: losesSealed})
  expect(exitCode).toBe(1)
  expect(findings.map(({steps}) => steps)).toEqual([
    [{call: 'put', round: 0, args: {key: 'a', value: 0, sealed: true, pinned: true}}],
  ])
})

it.each([
  [8, 1],
  [1, 4],
])('the test of a case that has failed in %i of 8 copies checks it %i times', async (failed, rounds) => {
  const [{signature}] = (await searched({recover: losesSealed})).verdicts
  const one = (signature as {case: RestartCase}).case
  const found = {repeated: {case: one, failed, tried: 8}} as never
  const {test} = filesOf({name: 'sealed', found, similar: []}, 'fake')
  const check = vi.fn()
  const source = test!.source.replace(/^import .*$/m, '').replace('export default', 'return')
  await new Function('lab', source)((_: object, run: (context: object) => unknown) => run({restarts: {check}}))
  expect(check.mock.calls).toEqual(new Array(rounds).fill([one]))
})

describe('with an accepted finding', () => {
  const listOf = async (reason: string) => {
    const {verdicts} = await searched({recover: losesSealed})
    return {
      file: 'accepted.json',
      scope: {},
      entries: verdicts.flatMap(({signature}) => (signature ? {...signature, reason} : [])),
    }
  }

  it.each(['2', '3'])('passes with the seed %s, and does not stop at it', async seed => {
    const {exitCode, verdicts} = await searched(
      {recover: losesSealed},
      {accepted: await listOf('known'), seed, failFast: true},
    )
    expect([exitCode, verdicts.map(({result, accepted}) => accepted ?? result)]).toEqual([0, ['known', 'pass']])
  })

  it('fails while its reason is missing', async () => {
    expect((await searched({recover: losesSealed}, {accepted: await listOf('')})).exitCode).toBe(1)
  })

  it.each<[string, Program['recover']]>([
    ['other calls', item => (item.value > 0 ? {...item, value: -2} : losesSealed(item))],
    ['another difference', item => (item.sealed && item.pinned ? {value: -1, sealed: true} : item)],
  ])('fails for a bug with %s', async (_, recover) => {
    expect((await searched({recover}, {accepted: await listOf('known')})).exitCode).toBe(1)
  })

  it('has gone once its case passes', async () => {
    const accepted = await listOf('known')
    const {verdicts} = await searched({}, {accepted})
    expect(acceptedReport(accepted, verdicts, {}).gone).toEqual(accepted.entries)
  })
})

it('finds the call after which a server does not start', async () => {
  const {findings} = await searched({recover: item => (item.sealed ? 'exit' : item)})
  expect(findings).toMatchObject([{steps: [{args: {sealed: true}}]}])
})

it('narrows down a server that does not serve with short waits, and confirms the case with the whole one', async () => {
  const runs = vi.spyOn(Batches.prototype, 'run')
  onTestFinished(() => runs.mockRestore())
  async function connect(store: Store) {
    const items = [...store.values()].flatMap(Object.values)
    if (items.some(item => item.sealed)) throw new Error('no leader')
    return store
  }
  const {findings} = await searched({calls: {connect}}, {failFast: true})
  expect(findings).toMatchObject([{steps: [{args: {sealed: true}}]}])
  const waits = runs.mock.calls.map(([, , options]) => options?.servesWithinMs)
  expect([waits.includes(125), waits.at(-1)]).toEqual([true, undefined])
}, 30_000)

it.for(['state', 'replicaState'])('ends on the first server, with the reason, if %s always fails', async reader => {
  const read = () => Promise.reject(new Error('HTTP 404'))
  let starts = 0
  const search = searched({calls: {[reader]: read}, clusterPrints: '', started: () => void starts++})
  const error = {code: 'CHRONIK_STATE_UNREADABLE', exitCode: 3, message: expect.stringContaining('HTTP 404')}
  await expect(search).rejects.toMatchObject(error)
  expect(starts).toBeLessThanOrEqual(1)
})

it('counts what it ignores', async () => {
  const ignored = [{path: /value$/, reason: 'documented', across: ['stop', 'kill'] as const}]
  const {exitCode, counts} = await searched({recover: losesSealed, calls: {ignored}})
  expect(exitCode).toBe(0)
  expect(counts?.ignored[0].count).toBeGreaterThan(0)
})

it('is unknown if a few states begin to change after a restart, and never settle', async () => {
  let [changes, servers] = [0, 0]
  const unsettled = new Set<Item>()
  const recover = (item: Item, server: number): Item => {
    if (server > servers) unsettled.add(item)
    servers = server
    return item
  }
  const state = async (store: Store, {name}: {name: string}) => {
    const items = store.get(name) ?? {}
    return Object.values(items).some(item => unsettled.has(item)) ? {changes: changes++} : items
  }
  expect(await searched({recover, calls: {state}})).toMatchObject({exitCode: 3, findings: []})
})

it('counts what a server has compared when the time ends', async () => {
  const {exitCode, counts} = await searched({endsInRestart: 2})
  expect([exitCode, counts?.sequences, counts?.comparisons]).toEqual([3, 3, 3])
})

it('keeps a difference of the server during which the time ends', async () => {
  const recover = (item: Item, server: number): Item => (server === 2 ? losesSealed(item) : item)
  const {exitCode, open} = await searched({recover, endsInRestart: 4})
  expect(exitCode).toBe(3)
  expect(open).toContainEqual(expect.objectContaining({kind: 'difference', reason: 'no verdict'}))
})

it('is unknown if it has compared nothing, but leaves nothing open for verify all', async () => {
  expect(await searched({endsInRestart: 1})).toMatchObject({exitCode: 3, counts: {sequences: 0}})
  expect(await searched({endsInRestart: 1}, {isShare: true})).toMatchObject({exitCode: 3, open: []})
})

it.each([
  ['snapshot installed', 0],
  ['log replayed', 1],
])('counts an absence only with a snapshot: %s', async (clusterPrints, openItems) => {
  const {open} = await searched({clusterPrints, calls: {snapshotLine: /snapshot/}})
  expect(open).toHaveLength(openItems)
  expect(open.map(({name}) => name)).toMatchSnapshot()
})

describe('with a field that changes by itself', () => {
  /** Each item has an age, which rises at a restart, and in the longer wait of a control. */
  function aging(loses: (item: Item, earlier: number) => boolean): Program {
    const clocks = new WeakMap<Store, {age: number; readAtMs: number}>()
    const clockOf = (store: Store) => {
      const clock = clocks.get(store) ?? {age: 0, readAtMs: performance.now()}
      clocks.set(store, clock)
      return clock
    }
    return {
      controlMinMs: 250,
      started(store, earlier) {
        clockOf(store).age++
        for (const items of store.values())
          for (const item of Object.values(items)) if (loses(item, earlier)) item.value = -1
      },
      calls: {
        sequencesPerServer: 1,
        async state(store, {name}) {
          const clock = clockOf(store)
          if (performance.now() - clock.readAtMs > 200) clock.age++
          clock.readAtMs = performance.now()
          const [item] = Object.values(store.get(name) ?? {})
          // Both fields are of the same kind.
          return item ? {field1: clock.age, field2: item.value} : {}
        },
      },
    }
  }
  const ONE_PUT: RestartCase = {
    nodes: 1,
    settings: {},
    restarts: ['stop'],
    steps: [{call: 'put', round: 0, args: {key: 'a', value: 0}}],
  }

  it.each<[string, Parameters<typeof aging>[0]]>([
    ['at the same restart', () => true],
    ['only at a later restart', (_, earlier) => earlier === 1],
  ])('finds a field that is lost %s', {timeout: 120_000}, async (_, loses) => {
    const {exitCode, findings} = await searched(aging(loses), {failFast: true})
    expect([exitCode, findings.flatMap(({differences}) => differences.map(({path}) => path))]).toEqual([1, ['field2']])
  })

  it('passes if nothing else differs', {timeout: 120_000}, async () => {
    const {exitCode, counts} = await searched(aging(() => false))
    expect(exitCode).toBe(0)
    expect(counts?.changeByThemselves).toBeGreaterThan(0)
  })

  it.each([
    [true, 1],
    [false, 0],
  ])('judges the case of a finding by the other fields: lost is %s', async (isLost, exitCode) => {
    expect(
      await searched(
        aging(() => isLost),
        {},
        ONE_PUT,
      ),
    ).toMatchObject({exitCode})
  })
})

describe('with an engine that shows replays', () => {
  it('passes, and counts them', async () => {
    const {exitCode, counts} = await searched({calls: {replay: {hasHappened: () => true}}})
    expect(exitCode).toBe(0)
    expect(counts?.starts?.withReplay).toBeGreaterThanOrEqual(2)
    expect(counts?.starts?.withReplay).toBe(counts?.starts?.afterCrash)
  })

  it('is unknown if no start has replayed anything, also with a time limit', async () => {
    const {exitCode, open, counts} = await searched({calls: {replay: {hasHappened: () => false}}})
    expect([exitCode, open.length, counts?.starts?.withReplay]).toEqual([3, 1, 0])
    expect(open[0].name).toMatchInlineSnapshot(`"replay on one node"`)
  })

  it('makes no checkpoint in some rounds before a crash', async () => {
    const checkpointed = new WeakSet<Store>()
    const checkpoint = {
      name: 'checkpoint',
      weight: 20,
      checkpoints: true,
      make: async (store: Store) => void checkpointed.add(store),
    }
    const put = {
      name: 'put',
      make: async (store: Store, _: unknown, {name}: {name: string}) => void store.set(name, {a: {value: 1}}),
    }
    // A start forgets the checkpoints before it.
    const hasHappened = (store: Store): boolean => !checkpointed.delete(store)
    const {exitCode} = await searched({calls: {calls: [put, checkpoint], replay: {hasHappened}}})
    expect(exitCode).toBe(0)
  })
})

it('finds a copy that does not resume after a restart', async () => {
  const restarted = new WeakSet<Store>()
  const copies = new WeakMap<Store, Store>()
  const {exitCode, findings} = await searched(
    {
      started: store => void restarted.add(store),
      calls: {
        async state(store, {name}) {
          if (!restarted.has(store)) copies.set(store, structuredClone(store))
          return {
            origin: Object.keys(store.get(name) ?? {}).length,
            copy: Object.keys(copies.get(store)?.get(name) ?? {}).length,
          }
        },
        copies: {
          behind: ({origin, copy}) => (origin === copy ? [] : [{path: 'copy', before: origin, after: copy}]),
          catchUpMs: 5,
        },
      },
    },
    {failFast: true},
  )
  expect([exitCode, findings]).toMatchObject([1, [{kind: 'in a copy, copy changes', steps: [{round: 1}]}]])
})

let reads = 0
it.each<[string, Program]>([
  ['refuses every call', {calls: {calls: [{name: 'put', make: async () => ({refused: 'no'})}]}}],
  ['shows no state', {calls: {state: async () => ({version: 1})}}],
  ['never settles', {calls: {state: async () => ({reads: reads++})}}],
  ['differs only on its first server', {recover: (item, server) => (server === 1 ? losesSealed(item) : item)}],
])('is unknown for a program that %s', async (_, program) => {
  expect(await searched(program)).toMatchObject({exitCode: 3, findings: []})
})
