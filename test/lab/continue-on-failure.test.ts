import {describe, expect, it} from 'vitest'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import type {App, Cluster, ClusterState, ConformanceClient, Load, Topics} from '../../src/lab/api.ts'
import {NotSeen} from '../../src/lab/cluster-observer.ts'
import {hasLeader} from '../../src/lab/continue-on-failure.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import {LabRun} from '../../src/lab/lab-run.ts'
import {WaitLimits} from '../../src/lab/wait-limits.ts'
import {about} from '../checks/evidence.ts'

/** A lab on a cluster that is not there. `did`: what the lab and its host ordered and waited for. */
function trialOf({continueOnFailure = true, leads = true} = {}) {
  const did: string[] = []
  const steps: string[] = []
  const cluster = {
    failoverTimeoutMs: 5_000,
    heal: async () => did.push('heal'),
    start: async () => did.push('start'),
    kill: async () => did.push('kill'),
    disks: async () => [],
    seen: async (_: unknown, {withinMs}: {withinMs: number}) => {
      did.push(`wait ${withinMs}`)
      return leads || undefined
    },
  }
  const book = new EvidenceBook(() => performance.now())
  const limits = new WaitLimits(5_000)
  const context = new LabRun({
    limits,
    cluster: cluster as unknown as Cluster,
    app: {} as App,
    load: {} as Load,
    topics: {} as Topics,
    lateRequests: {} as never,
    crashStates: {} as never,
    logs: {} as never,
    conformance: {} as ConformanceClient,
    seed: 1,
    signal: new AbortController().signal,
    book,
    about: () => about,
    again: '',
    title: 'a lab',
    failFast: false,
    continueOnFailure,
    emit: line => line.say === 'stepDone' && steps.push(`${line.step.title}: ${line.step.result}`),
  })
  const passes = async (): Promise<unknown> => context.check.that('it holds', true)
  const fails = async (): Promise<unknown> => context.check.that('it holds', false)
  return {trial: context, limits, book, did, steps, passes, fails}
}

const runsOut = (): Promise<never> => Promise.reject(new NotSeen({withinMs: 5_000, last: 'n1 follower'}))

describe('a node that has exited by itself', () => {
  const exit = {node: 1, incarnation: 'a', how: 'CRASHED', asked: false}
  const results = (trial: LabRun) => trial.verdicts.map(({check, result}) => `${check} ${result}`)

  it('is reported once, and started before the next step takes out another', async () => {
    const {trial, book, did, passes} = trialOf()
    book.evidence.exits.push(exit)
    await trial.step('first', async () => did.push('the step'))
    await trial.step('second', passes)
    expect(did.slice(0, 3)).toEqual(['heal', 'start', 'the step'])
    expect(results(trial)).toEqual(['no-unexpected-exit fail', 'lab-assertion pass'])
  })

  it.each([
    [{}, ['no-unexpected-exit fail', 'leader-elected unknown']],
    [{asked: true}, ['leader-elected fail']],
    [{afterDiskError: true as const}, ['leader-elected fail']],
  ])('with %j, and no election after a kill, gives %j', async (how, wanted) => {
    const {trial, book} = trialOf()
    await trial.step('first', async () => {
      book.evidence.faults.push({what: 'kill', nodes: [2], atMs: 1, landed: true, ended: ['b']})
      book.change({node: 3, incarnation: 'c', group: '__raft_metadata/0', role: 'candidate', term: 2} as never)
      book.evidence.exits.push({...exit, ...how})
      await trial.check('leader-elected')
    })
    expect(results(trial)).toEqual(wanted)
  })
})

describe('a lab that goes on', () => {
  it('does nothing between steps that pass', async () => {
    const {trial, did, passes} = trialOf()
    await trial.step('first', passes)
    await trial.step('second', passes)
    expect(did).toEqual([])
  })

  it('a wait that runs out ends its own step; faults are healed and nodes started before the next', async () => {
    const {trial, did, steps, passes} = trialOf()
    await trial.step('first', runsOut)
    await trial.step('second', passes)
    expect(steps).toEqual(['first: fail', 'second: pass'])
    expect(did).toEqual(['heal', 'start', 'wait 0'])
  })

  it('when a wait runs out after a node has crashed, the crash comes first, and is the failure', async () => {
    const {trial, book} = trialOf()
    const nodes = [{id: 1, state: 'CRASHED', detail: 'exit 70', sinceWallMs: 1}]
    await trial.step('first', () => {
      book.recordSnapshot({nodes, quorum: 1} as unknown as ClusterState['snapshot'])
      return runsOut()
    })
    expect(trial.verdicts).toMatchObject([
      {check: 'no-unexpected-exit', result: 'fail', seen: expect.stringContaining('n1 CRASHED (exit 70)')},
      {result: 'unknown', errorCode: 'CHRONIK_NOT_SEEN'},
    ])
  })

  it('without a leader it waits once, and runs only the steps that need none', async () => {
    const {trial, did, steps, passes, fails} = trialOf({leads: false})
    await trial.step('first', fails)
    await trial.step('second', passes)
    await trial.step('third', passes)
    await trial.step({title: 'fourth', needsLeader: false}, passes)
    expect(steps).toEqual(['first: fail', 'second: unknown', 'third: unknown', 'fourth: pass'])
    expect(did).toEqual(['heal', 'start', 'wait 5000', 'wait 0'])
    expect(trial.verdicts[2].seen).toMatchInlineSnapshot(`"no leader since step 1"`)
  })

  it('has the disks read in the end, unless a later step has read them', async () => {
    const [unread, read] = [trialOf(), trialOf()]
    for (const {trial} of [unread, read]) await trial.step('first', runsOut)
    await read.trial.step('second', () => read.trial.check('records-valid'))
    for (const {trial} of [unread, read]) await trial.judgeDisks()
    expect([unread.did.includes('kill'), read.did.includes('kill')]).toEqual([true, false])
  })

  it.each([
    ['a mistake of the lab', new TypeError('x is not a function')],
    ['a fault of the machine', new ChronikError('CHRONIK_PORT_IN_USE', EXIT.environment, 'port 9092 is taken')],
    ['a start that failed though no check does', new ChronikError('CHRONIK_NODE_FAILED', EXIT.environment, 'no room')],
  ])('is ended by %s', async (_, error) => {
    await expect(trialOf().trial.step('first', () => Promise.reject(error))).rejects.toBe(error)
  })

  it('and so does one in a step that has failed already', async () => {
    const {trial, fails} = trialOf()
    const error = new Error('no room for the copy of a disk')
    await expect(trial.step('first', () => fails().then(() => Promise.reject(error)))).rejects.toBe(error)
  })

  it('any other lab is ended by a wait that runs out', async () => {
    await expect(trialOf({continueOnFailure: false}).trial.step('first', runsOut)).rejects.toThrow(NotSeen)
  })
})

it.each([
  [['up', 'up', 'CRASHED'], 'waits on'],
  [['up', 'CRASHED', 'CRASHED'], 'gives up'],
])('with nodes that are %s and no leader, the wait for one %s', async (states, does) => {
  const state = {snapshot: {quorum: 2, nodes: states.map(state => ({state}))}, readings: []} as unknown as ClusterState
  let did = ''
  const seen = async (fact: (s: ClusterState) => unknown): Promise<unknown> => {
    did = fact(state) ? 'gives up' : 'waits on'
    return fact(state) || undefined
  }
  expect(await hasLeader({seen, has: () => true} as unknown as Cluster, {waits: true})).toBe(false)
  expect(did).toBe(does)
})

describe('a cluster that stalls', () => {
  /** How long a wait of 5 s is given, which then runs out. */
  const inVain = (limits: WaitLimits) =>
    limits.wait(
      5_000,
      async ({ms}) => ms,
      () => false,
    )

  it('is waited for in full as long as no check has failed', async () => {
    const {limits} = trialOf()
    expect([await inVain(limits), await inVain(limits)]).toEqual([5_000, 5_000])
  })

  it('after a failure is waited for once, and once more after a restart of all', async () => {
    const {trial, limits, fails} = trialOf()
    await trial.step('first', fails)
    expect([await inVain(limits), await inVain(limits)]).toEqual([5_000, 200])
    limits.restartedAll()
    expect([await inVain(limits), await inVain(limits)]).toEqual([5_000, 200])
  })

  it('is not failed for a shortened wait, and runs only the steps that need no leader', async () => {
    const {trial, limits, steps, passes, fails} = trialOf()
    await trial.step('first', fails)
    await trial.step('second', () => inVain(limits).then(fails))
    await trial.step('third', passes)
    await trial.step({title: 'fourth', needsLeader: false}, () => inVain(limits).then(runsOut))
    expect(steps).toEqual(['first: fail', 'second: fail', 'third: unknown', 'fourth: unknown'])
  })
})
