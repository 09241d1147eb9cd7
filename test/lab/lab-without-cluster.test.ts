import {describe, expect, it} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import type {LabContext} from '../../src/lab/api.ts'
import {ApiGuard} from '../../src/lab/api-guard.ts'
import {LabWithoutCluster} from '../../src/lab/lab-without-cluster.ts'
import type {StepReport} from '../../src/lab/results.ts'
import {LabStopped} from '../../src/lab/step-recorder.ts'

function newLab({failFast = false} = {}): {context: LabContext; run: LabWithoutCluster; steps: StepReport[]} {
  const steps: StepReport[] = []
  const run = new LabWithoutCluster({
    title: 'my-lab',
    again: '',
    failFast,
    signal: new AbortController().signal,
    now: () => 0,
    emit: line => line.say === 'stepDone' && steps.push(line.step),
    seed: 1,
    reason: 'tests a command',
  })
  return {context: new ApiGuard().guard(run), run, steps}
}

describe('a lab without a cluster', () => {
  it.each([
    'cluster',
    'app',
    'load',
    'logs',
    'topics',
    'conformance',
    'lateRequests',
    'crashStates',
  ] as const)('may destructure %s, and gets a usage error only when it uses it', name => {
    const {[name]: part} = newLab().context
    const message = expect.stringMatching(new RegExp(`^${name}\\.anything.*tests a command`))
    expect(() => Reflect.get(part, 'anything')).toThrow(expect.objectContaining({message, exitCode: EXIT.usage}))
  })

  it('records its steps, notes, times and assertions', async () => {
    const {context, run, steps} = newLab()
    const {check, note, step, time} = context
    await step({id: 'first', title: 'one'}, async () => {
      note('a note')
      time('tookMs', 1.4)
      check.equal('numbers', 1, 1)
    })
    check.that('outside of a step', false)
    run.close()
    expect(steps).toMatchObject([
      {number: 1, id: 'first', title: 'one', result: 'pass', note: 'a note', checks: [{number: '1.1'}]},
      {number: 2, title: 'my-lab', result: 'fail', checks: [{number: '2.1', lines: [{label: 'lab'}]}]},
    ])
    expect(run.times).toEqual({tookMs: 1})
  })

  it('gets unknown from a built-in check, which has no evidence', async () => {
    const verdicts = await newLab().context.check('no-lost-write', 'no-unexpected-exit')
    expect(verdicts.map(({result}) => result)).toEqual(['unknown', 'unknown'])
  })

  it('continues after a step that asks for rapid faults', async () => {
    const {run, steps} = newLab()
    await run.step('rapid', run.rapidFaults)
    expect(steps[0].checks).toMatchObject([
      {result: 'unknown', seen: expect.stringContaining('lab-without-cluster.test.ts')},
    ])
    expect(steps[0].checks[0].seen.replace(/ \(.*/, '')).toMatchInlineSnapshot(`"rapid faults need a cluster"`)
  })

  it('has one verdict for an error that ends both a step and the lab', async () => {
    const {run} = newLab()
    await run.step('broken', () => Promise.reject(new Error('no'))).catch(thrown => run.failed(thrown))
    expect(run.verdicts).toMatchObject([{result: 'unknown', seen: expect.stringMatching(/^no\b/)}])
  })

  it('begins no step after a failure with --fail-fast', async () => {
    const {check, step} = newLab({failFast: true}).context
    await step('fails', async () => check.that('holds', false))
    await expect(step('next', async () => undefined)).rejects.toThrow(LabStopped)
  })
})
