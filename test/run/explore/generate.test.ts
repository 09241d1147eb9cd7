import {describe, expect, it} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import {FAULT_NAMES} from '../../../src/cluster/faults/catalogue.ts'
import {LAB_OPTIONS} from '../../../src/lab/argument-schemas.ts'
import {isDamage, isFault, ROLES, type Schedule, TRIGGERS, targetOf} from '../../../src/lab/schedule/model.ts'
import {scheduleError} from '../../../src/lab/schedule/validate.ts'
import {describeSchedule} from '../../../src/run/explore/describe.ts'
import {kindOf} from '../../../src/run/explore/fault-kinds.ts'
import {drawTestCase} from '../../../src/run/explore/generate.ts'
import {labSource} from '../../../src/run/explore/lab-source.ts'
import type {Subject} from '../../../src/run/explore/runner.ts'
import {searchSpace} from '../../../src/run/explore/space.ts'
import type {TestCase} from '../../../src/run/explore/test-case.ts'
import {WHO} from './fakes.ts'

function drawn(
  {nodes, controllers, ...subject}: Partial<Subject> & Pick<Subject['options'], 'nodes' | 'controllers'>,
  faults = 'default',
  count = 200,
): TestCase[] {
  const space = searchSpace({who: WHO, options: {nodes, controllers}, ...subject}, faults)
  return Array.from({length: count}, (_, seed) => drawTestCase(space, new SeededRandom(seed)))
}

/** The schedule that a lab file passes to `runSchedule`. */
function evaluated(source: string): Schedule {
  const body = source.replace(/^import .*/m, '').replace('export default', 'return')
  const lab = (options: unknown, run: () => Schedule): Schedule => LAB_OPTIONS.parse(options) && run()
  return new Function('lab', 'runSchedule', body)(lab, (_: unknown, schedule: Schedule) => schedule)
}

describe('generated schedules', () => {
  it.each([1, 2, 3, 5])('are valid on %i nodes, and their lab files hold the same schedule', nodes => {
    for (const testCase of drawn({nodes}, 'default', 50)) {
      expect(scheduleError(testCase)).toBeUndefined()
      expect(describeSchedule(testCase).join()).not.toMatch(/undefined|NaN/)
      expect(evaluated(labSource('x', testCase, []))).toEqual({load: testCase.load, incidents: testCase.incidents})
    }
  })

  // A run in which no fault takes effect has no verdict, and makes the whole search unknown.
  it.each(['embedded', 'etcd', 'nats'] as const)('transfer no leadership on a single node of %s', engine => {
    const faultsOn = (nodes: number) => searchSpace({who: WHO, engine, options: {nodes}}, 'default').faults
    expect([faultsOn(1).includes('transfer'), faultsOn(2).includes('transfer')]).toEqual([false, true])
  })

  it('use every role and trigger', () => {
    const steps = [...drawn({}), ...drawn({engine: 'kafka'})].flatMap(testCase => testCase.incidents.flat())
    expect([...new Set(steps.map(targetOf))]).toEqual(expect.arrayContaining([...ROLES]))
    expect([...new Set(steps.map(step => step.on))]).toEqual(expect.arrayContaining([...TRIGGERS]))
  })

  it.each(FAULT_NAMES)('--faults %s draws nothing else', kind => {
    const faults = drawn({}, kind, 20).flatMap(testCase => testCase.incidents.flat().filter(isFault))
    expect([...new Set(faults.map(step => kindOf(step, kind === 'power-loss-many' ? 2 : 1)))]).toEqual([kind])
  })

  it('without fsync, an incident cuts the power of one node at most, and wipes no disk', () => {
    for (const incident of drawn({engine: 'kafka'}).flatMap(testCase => testCase.incidents)) {
      const targets = incident.filter(step => step.do === 'kill' && step.powerLoss).map(targetOf)
      expect(targets.join()).toMatch(/^(|leader|follower|stalest|observed)$/)
      expect(
        incident
          .filter(isDamage)
          .map(step => step.do)
          .join(),
      ).toMatch(/^(|corrupt)$/)
    }
    expect(searchSpace({who: WHO, options: {}, engine: 'nats'}, 'default').faults).not.toContain('power-loss')
    const synced = {who: WHO, options: {}, engine: 'kafka', engineOptions: {properties: {'flush.messages': '1'}}}
    expect(searchSpace(synced, 'default').faults).toContain('power-loss-many')
  })

  it.each(['embedded', 'kafka', 'etcd', 'nats'])('include disk faults, crash points and restarts on %s', engine => {
    const {faults} = searchSpace({who: WHO, options: {}, engine}, 'default')
    expect(faults).toEqual(expect.arrayContaining(['disk', 'crash-point', 'restart']))
  })

  it("keep the user's layout", () => {
    const layouts = (controllers?: number): Set<unknown> =>
      new Set(drawn({engine: 'kafka', controllers}).map(t => t.cluster.controllers))
    expect([layouts(), layouts(0)]).toEqual([new Set([1, undefined]), new Set([undefined])])
  })

  it('refuses faults that do not exist or that the engine lacks', () => {
    const naming = (fault: string) => expect.objectContaining({exitCode: 2, message: expect.stringContaining(fault)})
    expect(() => drawn({}, 'kill,flood')).toThrow(naming('flood'))
    expect(() => drawn({engine: 'rabbitmq'}, 'clock')).toThrow(naming('clock'))
  })

  it('text in a lab file stays text', () => {
    const text = "'\\\nthrow 1\u2028throw 2 */"
    const incidents = [[{do: 'mark', text} as const]]
    expect(evaluated(labSource('x', {cluster: {}, incidents}, [text])).incidents).toEqual(incidents)
  })
})

it.each([
  {do: 'kill', who: 'boss'},
  {do: 'kill', who: 'observed'},
  {do: 'wait', on: 'dawn'},
  {do: 'wait', partition: 3},
  {do: 'undo', step: 'a'},
  null,
])('the step %j is refused', step => {
  const error = scheduleError({incidents: [[step]]} as Schedule)
  expect(error).toBeDefined()
  expect(error).toMatchSnapshot()
})
