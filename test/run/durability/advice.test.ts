import {expect, it} from 'vitest'
import {kafka} from '../../../src/engines/built-in.ts'
import {INCIDENTS, type IncidentName} from '../../../src/lab/incidents.ts'
import type {StepReport} from '../../../src/lab/results.ts'
import {adviceInstructions, incidentRows} from '../../../src/report/durability-table.ts'
import {afterSteps} from '../../../src/report/tty.ts'
import {addAdvice} from '../../../src/run/durability/advice.ts'
import {engineRemedies} from '../../../src/run/durability/changed-run.ts'
import {sample} from '../../report/sample-report.ts'

const step = (name: IncidentName, lost: number | undefined): StepReport => ({
  number: 1,
  id: name,
  title: INCIDENTS[name].title,
  result: lost === undefined ? 'unknown' : lost > 0 ? 'fail' : 'pass',
  tookMs: 0,
  note: '',
  checks: [],
  impact: {acknowledged: 50, lost, unavailableMs: 1_000},
})
const unsafe = kafka.contract.rules.safeSettings!.filter(({name}) => /^(min|offsets)/.test(name))
const options = {unsafe, fsync: 'flush=1', release: 'kafka@9'}
const advice = (steps: StepReport[]) => incidentRows(steps).map(row => row.at(-1))

it('adds changes until the loss is gone, and reruns incidents with equal changes together', async () => {
  const steps = [step('kill', 0), step('last-kill', 5), step('last-power', 5)]
  const sizes: number[] = []
  await addAdvice(steps, options, async ({release}, titles) => {
    sizes.push(titles.length)
    return {run: 'r', steps: [step('last-kill', 0), step('last-power', release ? 0 : 3)]}
  })
  expect(sizes).toEqual([2, 1])
  expect(steps.map(one => one.advice)).toMatchObject([
    undefined,
    {result: 'prevented', changes: ['min.insync.replicas=2']},
    {result: 'prevented', changes: ['min.insync.replicas=2', 'kafka@9']},
  ])
  expect(advice(steps)).toMatchInlineSnapshot(`
    [
      "",
      "min.insync.replicas=2 (rerun: lost 0 of 50)",
      "min.insync.replicas=2, kafka@9 (rerun: lost 0 of 50)",
    ]
  `)
})

it.each([
  ['still loses', {run: 'r', steps: [step('all-power', 4)]}, 'not prevented'],
  ['is unknown', {run: 'r', steps: [step('all-power', undefined)]}, 'untested'],
  ['does not start', {run: 'r', steps: []}, 'untested'],
  ['is not possible', 'not installed', 'untested'],
])('claims nothing if the rerun %s', async (_, rerun, expected) => {
  const steps = [step('all-power', 5)]
  await addAdvice(steps, options, async () => rerun)
  expect(steps[0].advice?.result).toBe(expected)
  expect(advice(steps)[0]).toMatchSnapshot()
})

it('the table fits 80 columns', async () => {
  const steps = [step('coordinator', 5)]
  await addAdvice(steps, {...options, weakAcks: true}, async () => '--no-rerun')
  const lines = afterSteps({...sample('pass'), steps}, {paint: text => text, runPath: '.', columns: 80})
  expect(lines.filter(line => line.length > 80)).toEqual([])
  expect(lines.join('\n')).toContain('acks=all, offsets.topic.replication.factor=3')
})

it.each([
  ['4.0.0', true],
  ['4.1.0', false],
])("advice for %s is in the file's syntax, and names the feature that an upgrade lacks: %s", async (tested, lacks) => {
  const origin = {set: [], notes: [], place: 'in kafka.env', spelled: {'min.insync.replicas=2': 'MIN_ISR=2'}}
  const ofEngine = await engineRemedies({engine: 'kafka', engineOptions: {origin}}, tested)
  const steps = [step('last-power', 5)]
  await addAdvice(steps, {unsafe, ...ofEngine}, async ({release}) => ({
    run: 'r',
    steps: [step('last-power', release ? 0 : 3)],
  }))
  expect(advice(steps)[0]).toContain(`MIN_ISR=2, ${ofEngine.release}`)
  const instructions = adviceInstructions(steps).join()
  expect(instructions).toContain('kafka.env')
  expect(instructions.includes('eligible.leader.replicas.version=1')).toBe(lacks)
})
