import {describe, expect, it} from 'vitest'
import type {ClusterSnapshot, NodeStateWord} from '../../src/base/contracts/supervisor-protocol.ts'
import type {App, Cluster, ConformanceClient, LabContext, Load, NodeHandle, Topics} from '../../src/lab/api.ts'
import {ApiGuard} from '../../src/lab/api-guard.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {LabRun} from '../../src/lab/lab-run.ts'
import {LoadNotStarted} from '../../src/lab/load.ts'
import type {NumberedVerdict} from '../../src/lab/results.ts'
import {about} from '../checks/evidence.ts'

const BUSY = 'little CPU time'

/** A node whose orders are done at once. */
function node(id: number): NodeHandle {
  const done = async (): Promise<unknown> => ({undo: done})
  return {id, kill: done, pause: done, start: done, logHash: async () => `log of n${id}`} as unknown as NodeHandle
}

/** Runs a lab against a cluster that is not there, as the suite host does; gives what it said. */
async function judged(
  run: (context: LabContext, book: EvidenceBook) => Promise<unknown>,
  host: Partial<ConstructorParameters<typeof LabRun>[0]> = {},
): Promise<NumberedVerdict[]> {
  const nodes = [node(1), node(2), node(3)]
  const book = new EvidenceBook(() => performance.now())
  const cluster = {
    nodes,
    node: (id: number) => nodes[id - 1],
    leader: async () => nodes[0],
    kill: async () => ({}),
    until: async (fact: (state: unknown) => unknown) => fact({}),
  }
  const load = {
    start: async () => undefined,
    stop: async () => ({operations: []}),
    acknowledged: async (wanted: number, {what = 'in the window', mayTimeOut = false}) => {
      context.waited({what, fromMs: book.now(), toMs: book.now() + 5_000, acknowledged: 7, wanted}, mayTimeOut)
      return 7
    },
  }
  const context: LabRun = new LabRun({
    cluster: cluster as unknown as Cluster,
    app: {} as App,
    load: load as unknown as Load,
    topics: {create: async () => true, write: async () => 0} as unknown as Topics,
    lateRequests: {} as never,
    crashStates: {} as never,
    logs: {} as never,
    conformance: {run: async () => undefined} as unknown as ConformanceClient,
    seed: 1,
    signal: new AbortController().signal,
    book,
    about: () => about,
    again: '',
    title: 'a lab',
    failFast: false,
    waits: {busy: BUSY, stepBegins: () => undefined},
    emit: () => undefined,
    ...host,
  })
  const guard = new ApiGuard()
  try {
    await run(guard.guard(context), book)
    context.notAwaited(guard.notAwaited())
  } catch (thrown) {
    context.failed(thrown)
  }
  context.close()
  return context.verdicts
}

/** What the supervisor says once orders have brought its nodes there. */
function states(...nodes: NodeStateWord[]): ClusterSnapshot {
  return {nodes: nodes.map((state, i) => ({id: i + 1, state})), quorum: 2} as unknown as ClusterSnapshot
}

/** What a program without types may do. */
// biome-ignore lint/suspicious/noExplicitAny: that is the point
type Untyped = any

const HERE = /\(api-guard\.test\.ts:\d+\)/

describe('the border between a lab and chronik', () => {
  it.each<[string, (t: Untyped) => unknown]>([
    ['note(5)', t => t.note(5)],
    ['note(undefined)', t => t.note()],
    ['a step without a title', t => t.step(undefined, async () => undefined)],
    ['a step that was called already', t => t.step('x', (async () => undefined)())],
    ['a duration with a unit', t => t.cluster.until(() => 1, {withinMs: '5s'})],
    ['a wait without its end', t => t.load.acknowledged(50)],
    ['a write without options', t => t.topics.write('orders')],
    ['a wait without end', t => t.load.acknowledged(50, {withinMs: Number.POSITIVE_INFINITY})],
    ['an option that does not exist', t => t.load.start({ack: 'all'})],
    ['a node in place of a selector', t => t.cluster.kill(t.cluster.node(1))],
    ['a selector that selects nobody', t => t.cluster.kill({node: 1})],
    ['a node that is still to come', t => t.topics.create('x', t.cluster.leader())],
    ['a fact that gives a promise', t => t.cluster.until(async () => false, {withinMs: 5})],
    ['a history that is still to come', t => t.check.history('x', t.load.stop())],
    ['a field that does not exist', t => t.cluster.leadr && t.check.that('x', false)],
    ['a method that a node does not have', t => t.cluster.node(1).explode?.()],
    ['a part that the context does not have', ({kitchen}) => kitchen],
    ['a test case that does not exist', t => t.conformance.run('dinner')],
    ['a check without a title', t => t.check.equal(3, 3)],
    ['a check that has no name', t => t.check(undefined)],
  ])('%s: unknown, with the line of the lab', async (_, wrong) => {
    const verdicts = await judged(async t => wrong(t))
    expect(verdicts.map(v => v.result)).toEqual(['unknown'])
    expect(verdicts[0].seen).toMatch(HERE)
    expect(verdicts[0].seen.replace(HERE, '(HERE)')).toMatchSnapshot()
  })

  it.each<[string, (t: Untyped) => unknown]>([
    ['two promises', t => t.check.equal('x', t.cluster.nodes[0].logHash(), t.cluster.nodes[1].logHash())],
    ['promises in lists', t => t.check.equal('x', [t.now(), Promise.resolve()], [t.now(), Promise.resolve()])],
    ['a promise', t => t.check.that('x', t.cluster.leader())],
    ['a function', t => t.check.that('x', () => false)],
    ['a list', t => t.check.that('nothing is missing', ['a record'])],
    ['undefined twice', t => t.check.equal('x', undefined, undefined)],
    ['lists of undefined', t => t.check.equal('x', [undefined], [undefined])],
  ])('a check that is given %s is unknown, never passed', async (_, check) => {
    const [verdict] = await judged(async t => check(t))
    expect(verdict).toMatchObject({result: 'unknown', because: expect.stringMatching(HERE)})
    expect(verdict.because.replace(HERE, '(HERE)')).toMatchSnapshot()
  })

  it('a check that fails shows what was got and what was expected, also where long values differ late', async () => {
    const long = 'x'.repeat(5_000)
    const verdicts = await judged(async ({check}) => {
      check.equal('numbers', 2, 3)
      check.equal('number and text', 3, '3')
      check.equal('long', `${long}a`, `${long}b`)
      check.equal('no JSON', new Map([[1, 2n]]), new Map([[1, 3n]]))
      check.that('without words', false)
    })
    expect(verdicts.map(v => [v.result, v.seen, v.expected])).toEqual([
      ['fail', '2', '3'],
      ['fail', '3', "'3'"],
      ['fail', `…${'x'.repeat(40)}a`, `…${'x'.repeat(40)}b`],
      ['fail', 'Map(1) { 1 => 2n }', 'Map(1) { 1 => 3n }'],
      ['fail', 'false', 'true'],
    ])
  })

  it.each<[string, (t: LabContext) => Promise<unknown>, RegExp]>([
    ['an order', async t => void t.cluster.node(1).kill(), /^node\.kill \(api-guard\.test\.ts:\d+\)$/],
    ['the last step', async t => void t.step('last', async () => undefined), /^step \(/],
    ['what undoes a fault', async t => void (await t.cluster.node(1).pause()).undo(), /^fault\.undo \(/],
  ])('%s that nobody waited for is unknown', async (_, run, seen) => {
    const verdicts = await judged(run)
    expect(verdicts.map(v => v.result)).toEqual(['unknown'])
    expect(verdicts[0].seen).toMatch(seen)
  })

  it('a step that begins before the one in front of it is over is refused', async () => {
    const verdicts = await judged(async t => {
      t.step('one', () => new Promise(() => undefined))
      await t.step('two', async () => undefined)
    })
    expect(verdicts[0]).toMatchObject({result: 'unknown', errorCode: 'CHRONIK_LAB'})
    expect(verdicts[0].seen.replace(HERE, '(HERE)')).toMatchInlineSnapshot(
      `"step "two" was started while "one" is still running: await each step (HERE)"`,
    )
  })

  it('orders that are waited for together or later are fine, and a node is the same each time', async () => {
    const verdicts = await judged(async ({cluster, check, load, step}) => {
      const later = load.start()
      await Promise.all(cluster.nodes.map(n => n.kill()))
      await step('a step', async () => {
        await later
        check.equal('the same node', cluster.node(1) === (await cluster.leader()), true)
      })
      await check('fault-happened')
    })
    expect(verdicts.map(v => v.result)).toEqual(['pass', 'unknown'])
  })

  it('a check between steps does not keep the next step from beginning', async () => {
    const verdicts = await judged(async ({check, step}) => {
      check.that('in front', true)
      await step('a step', async () => check.that('inside', true))
      check.that('behind', true)
    })
    expect(verdicts.map(v => `${v.number} ${v.title} ${v.result}`)).toEqual([
      '1.1 in front pass',
      '2.1 inside pass',
      '3.1 behind pass',
    ])
  })

  describe('a wait for acknowledged writes that ends without them', () => {
    it('is unknown, and says what was waited for', async () => {
      const verdicts = await judged(async ({load, check, step}) => {
        await step('two nodes are dead', () => load.acknowledged(50, {withinMs: 5_000, what: 'without two nodes'}))
        check.that('the rest is fine', true)
      })
      expect(verdicts.map(v => v.result)).toEqual(['unknown', 'pass'])
      expect(`${verdicts[0].title}: ${verdicts[0].seen}`).toMatchInlineSnapshot(
        `"writes are acknowledged without two nodes: 7 of 50 in 5000 ms"`,
      )
    })

    it('fails when the lab has left no majority: no machine is so quick that it could be written', async () => {
      const verdicts = await judged(async ({load}, book) => {
        book.beforeAction({do: 'kill', who: {nodes: [1]}})
        book.recordSnapshot(states('killed', 'up', 'paused'))
        await load.acknowledged(50, {withinMs: 5_000})
        book.recordSnapshot(states('killed', 'up', 'up'))
        await load.acknowledged(60, {withinMs: 5_000})
      })
      expect(verdicts.map(v => v.result)).toEqual(['fail', 'unknown'])
      expect(verdicts.map(v => `${v.seen}; expected ${v.expected}`)).toMatchInlineSnapshot(`
        [
          "7 of 50 in 5000 ms (n1 killed, n3 paused: 1 of 3 nodes is not a majority); expected 50",
          "7 of 60 in 5000 ms; expected 60 acknowledged",
        ]
      `)
      expect(verdicts[1].because).toContain(BUSY)
    })

    it('is unknown when the nodes were down before the lab began', async () => {
      const verdicts = await judged(async ({load}, book) => {
        book.recordSnapshot(states('killed', 'killed', 'up'))
        await load.acknowledged(50, {withinMs: 5_000})
        throw new LoadNotStarted(new Error('timed out'))
      })
      expect(verdicts.map(v => v.result)).toEqual(['unknown', 'unknown'])
      expect(verdicts[1].because).toContain('n1 killed, n2 killed')
    })

    it('comes before what the lab could not go on with', async () => {
      const verdicts = await judged(async ({load}, book) => {
        book.beforeAction({do: 'kill', who: {nodes: [1, 2]}})
        book.recordSnapshot(states('killed', 'killed', 'up'))
        await load.acknowledged(50, {withinMs: 5_000})
        throw new LoadNotStarted(new Error('timed out'))
      })
      expect(verdicts.map(v => [v.result, v.errorCode])).toEqual([
        ['fail', undefined],
        ['fail', 'CHRONIK_LOAD_NOT_BEGUN'],
      ])
    })

    it.each(['up', 'killed'] as const)('is unknown after an assertion on its number, with n2 %s', async state => {
      const verdicts = await judged(async ({load, check}, book) => {
        book.beforeAction({do: 'kill', who: {nodes: [1]}})
        book.recordSnapshot(states('killed', state, 'up'))
        const got = await load.acknowledged(50, {withinMs: 5_000})
        check.equal('errors', 7, 7)
        return got
      })
      expect(verdicts.map(v => v.result)).toEqual(['pass', 'unknown'])
      expect(verdicts[1].because).toContain('mayTimeOut')
    })

    it('is left to a lab that passes mayTimeOut', async () => {
      const verdicts = await judged(async ({load, check}) => {
        check.equal('as many as there can be', await load.acknowledged(50, {withinMs: 5_000, mayTimeOut: true}), 7)
      })
      expect(verdicts.map(v => v.result)).toEqual(['pass'])
    })
  })
})

it('a step that is cut off has not passed, though its checks so far have', async () => {
  const limit = new AbortController()
  const steps: string[] = []
  await judged(
    async ({step, check}) => {
      await step('whole', async () => check.that('it holds', true))
      await step('cut off', async () => {
        check.that('it holds', true)
        limit.abort()
      })
    },
    {signal: limit.signal, emit: line => void (line.say === 'stepDone' && steps.push(line.step.result))},
  )
  expect(steps).toEqual(['pass', 'unknown'])
})

describe('a step with needs', () => {
  const host = {about: () => ({...about, lacks: {links: 'no proxies'}})}

  it('runs only if the cluster offers all of them', async () => {
    const verdicts = await judged(async ({check, step}) => {
      await step({title: 'cut', needs: ['raft-state', 'client-links']}, async () => check.that('ran', false))
      await step({title: 'kill', needs: ['raft-state']}, async () => check.that('ran', true))
    }, host)
    expect(verdicts).toMatchObject([
      {result: 'not applicable', because: 'no proxies', lacks: 'links'},
      {result: 'pass'},
    ])
  })

  it('rejects a misspelled need and lists the valid ones', async () => {
    const [verdict] = await judged(({step}) => step({title: 'cut', needs: ['link' as Untyped]}, async () => {}), host)
    expect(verdict).toMatchObject({result: 'unknown', seen: expect.stringMatching(/needs\.0 .*raft-state.*link/)})
  })
})
