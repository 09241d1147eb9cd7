// The deadline of `verify all --for`, before each step of each suite. The suites and the checks are real. Only the
// steps that read back are executed, on a cluster where the load has done almost nothing.
import {describe, expect, it} from 'vitest'
import recovery from '../../labs/recovery.ts'
import type {Need} from '../../src/base/contracts/capabilities.ts'
import {CHECKS} from '../../src/checks/definitions/index.ts'
import type {Operation} from '../../src/checks/evidence.ts'
import type {Lab, LabContext, LoadSpec} from '../../src/lab/api.ts'
import {Deadline} from '../../src/lab/deadline.ts'
import {EvidenceBook} from '../../src/lab/evidence/evidence-book.ts'
import type {LabRun} from '../../src/lab/lab-run.ts'
import {withFinalRead} from '../../src/run/final-read.ts'
import {Book, exit} from '../checks/evidence.ts'
import {STEPPED_SUITES} from '../helpers/timed-suites.ts'
import {fakeRun} from './fake-run.ts'

const HOUR_MS = 3_600_000
const HISTORIES = {
  empty: [],
  intact: new Book().sent('a', 0).drained({0: 'a'}, 1).operations,
  lost: new Book().sent('a', 0).sent('b', 1).drained({1: 'b'}, 2).operations,
  unread: new Book().sent('a', 0).operations,
}

/** Has these members. Any other one is a method that succeeds. */
function stub(members: object): never {
  const get = (target: object, name: string | symbol): unknown =>
    name in target || name === 'then' ? Reflect.get(target, name) : async () => true
  return new Proxy(members, {get}) as never
}

function fakeCluster(lacks?: Need): LabContext['cluster'] {
  const nodes = [1, 2, 3].map(id => stub({id}))
  return stub({
    nodes,
    brokers: nodes,
    controllers: nodes,
    isTemporary: true,
    failoverTimeoutMs: 1_000,
    syncsOnlyWith: undefined,
    cannot: {},
    hooks: {awaitCatchUp: async () => 1},
    has: (need: Need) => need !== lacks,
    whyNot: (need: Need) => (need === lacks ? 'it is lacking' : undefined),
    leader: async () => nodes[0],
    follower: async () => nodes[1],
    snapshot: () => ({nodes: [], settings: {}}),
  })
}

interface Scene {
  isBrief: boolean
  /** The time ends after so many steps. */
  steps: number
  history?: readonly Operation[]
  hasExit?: boolean
  lacks?: Need
}

async function runUntil(lab: Lab, {isBrief, steps, history = [], hasExit, lacks}: Scene) {
  const book = new EvidenceBook(() => 0)
  let stepsDone = 0
  let stepsBeforeRead = Infinity
  const state = {
    spec: undefined as LoadSpec | undefined,
    isReadBack: false,
    whyNoBackground: undefined,
    operationTypes: [],
    workloads: () => ['retries', 'administration', 'membership'],
    committed: async (wanted: number) => wanted,
    async start(spec: LoadSpec) {
      state.spec = spec
    },
    async stop() {
      state.isReadBack = true
      stepsBeforeRead = stepsDone
      book.evidence.history = [...history]
      return {backgroundChecks: [], summary: ''}
    },
  }
  const load = stub(state)
  let hasBegun = false
  const run = fakeRun({
    book,
    isBrief,
    load,
    cluster: fakeCluster(lacks),
    topics: stub({}),
    conformance: stub({whyNot: undefined, testCases: ['a test case']}),
    deadline: new Deadline(HOUR_MS, () => (hasBegun && stepsDone >= steps ? HOUR_MS : 0)),
  })
  hasBegun = true
  const step: LabContext['step'] = (name, body) =>
    run.step(name, typeof name === 'object' && name.isFinalRead ? body : async () => stepsDone++)
  await withFinalRead(lab.run({...run, step} as unknown as LabContext), run, load)
  if (hasExit) book.evidence.exits.push(exit(1, {asked: false}))
  await run.finishWithReplicas()
  return {run, stepsDone, stepsBeforeRead, hasLoad: state.spec !== undefined, isReadBack: state.isReadBack}
}

function checksWith(result: string, {verdicts}: LabRun): string[] {
  return verdicts.flatMap(verdict => (verdict.result === result ? verdict.check : []))
}

function checksOfHistory({verdicts}: LabRun): string[] {
  return verdicts.flatMap(({check}) =>
    CHECKS.get(check)?.source === 'client history' && check !== 'writes-resume' ? check : [],
  )
}

const FORMS = STEPPED_SUITES.flatMap(({name, hasBriefForm}) =>
  (hasBriefForm ? [false, true] : [false]).map(isBrief => ({name, isBrief})),
)

describe.each(FORMS)('$name, brief: $isBrief', async ({name, isBrief}) => {
  const lab: Lab = (await import(`../../labs/${name}.ts`)).default

  it('leaves its work open, checks what it has written, and is unknown only if that cannot be read', async () => {
    const whole = await runUntil(lab, {isBrief, steps: Infinity})
    expect(whole.run.leftOpen).toEqual([])
    expect(whole.stepsDone).toBeGreaterThan(0)
    expect(whole.isReadBack, 'its own read is marked as the final one').toBe(whole.hasLoad)
    for (let steps = 0; steps < whole.stepsDone; steps++) {
      const at = `after ${steps} steps`
      const cut = async (more: Partial<Scene>): Promise<LabRun> => (await runUntil(lab, {isBrief, steps, ...more})).run
      for (const history of [HISTORIES.empty, HISTORIES.intact]) {
        const run = await cut({history})
        expect(run.leftOpen, at).toMatchObject([{kind: 'suite', reason: 'out of time'}])
        expect(checksOfHistory(run), at).toEqual(expect.arrayContaining(checksOfHistory(whole.run)))
        // A suite's own final read follows its faults, and must have evidence.
        if (steps < whole.stepsBeforeRead)
          expect([...checksWith('unknown', run), ...checksWith('fail', run)], at).toEqual([])
      }
      expect(checksWith('fail', await cut({hasExit: true})), at).toEqual(['no-unexpected-exit'])
      if (!whole.hasLoad) continue
      expect(checksWith('fail', await cut({history: HISTORIES.lost})), at).toContain('no-lost-write')
      expect(checksWith('unknown', await cut({history: HISTORIES.unread})), at).toContain('no-lost-write')
    }
  })
})

it('checks the offsets of groups also on a broker without transactions', async () => {
  const {run} = await runUntil(recovery, {isBrief: false, steps: 1, lacks: 'transactions'})
  expect(checksOfHistory(run)).toContain('group-offsets-kept')
})

it('excuses no missing evidence in a run that has had its time', async () => {
  const {run} = await runUntil(recovery, {isBrief: false, steps: Infinity, history: HISTORIES.intact})
  expect(checksWith('unknown', run)).toEqual([
    'group-offsets-kept',
    'no-uncommitted-read',
    'transactions-atomic',
    'no-transaction-hangs',
  ])
})

it('leaves out only the timed steps that are late, and goes on with the others', async () => {
  let nowMs = 0
  const run = fakeRun({deadline: new Deadline(HOUR_MS, () => nowMs), timedSteps: ['a', 'b', 'c']})
  const done: string[] = []
  for (const name of ['a', 'b', 'c', 'search'])
    await run.step(name, async () => {
      done.push(name)
      nowMs = HOUR_MS
    })
  expect(done).toEqual(['a', 'search'])
  expect(run.leftOpen).toMatchObject([{kind: 'suite', reason: 'out of time'}])
})
