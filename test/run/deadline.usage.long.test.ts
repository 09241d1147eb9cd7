// Suites on a correct broker, when the time of `verify all --for` ends early. Their evidence only grows, so the
// earliest deadline is the hardest. The large size tries one before every step.
import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeEach, expect, it, vi} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {startSuite} from '../../src/run/run.ts'
import {findLab, UPGRADE} from '../../src/run/suites.ts'
import {Home} from '../helpers/chronik.ts'
import {sampled, sized} from '../helpers/sized.ts'
import {tempDir} from '../helpers/temp-dir.ts'
import {STEPPED_SUITES} from '../helpers/timed-suites.ts'

const home = new Home()
beforeEach(() => void vi.stubEnv('XDG_STATE_HOME', join(home.dir, '.local/state')))
afterAll(() => home.remove(), 60_000)

/** The time is over from the start, but the first steps pass for final reads, which no deadline stops. */
function runSteps(suite: string, steps: number): Promise<Report> {
  const dir = tempDir(home.dir)
  const source = `import suite from ${JSON.stringify(findLab(suite).path)}
let left = ${steps}
const exempt = name => ({...(typeof name === 'string' ? {title: name} : name), isFinalRead: true})
const withSteps = context => ({...context, step: (name, body) => context.step(left-- > 0 ? exempt(name) : name, body)})
const about = {...suite.about, skipsIdleTime: true}
export default {...suite, about, run: context => suite.run(withSteps(context))}
`
  writeFileSync(join(dir, 'lab.mjs'), source)
  const run = {
    request: {suite, seed: '000001'},
    lab: findLab(join(dir, 'lab.mjs')),
    endsAtWallMs: Date.now(),
    out: join(dir, 'out'),
    who: {name: 'test', pid: process.pid},
  }
  return startSuite(run, () => undefined).done
}

const NAMES = STEPPED_SUITES.map(({name}) => name).filter(name => name !== UPGRADE)

it.for(sampled(NAMES))('%s is neither failed nor unknown', {
  timeout: sized({long: 300_000, large: 3_600_000}),
}, async suite => {
  // The first step of chaos is shortened to one fault.
  const last = sized({long: suite === 'chaos' ? 1 : 0, large: Infinity})
  for (let steps = 0; steps <= last; steps++) {
    const report = await runSteps(suite, steps)
    const problems = verdictsOf(report).filter(({result}) => result === 'fail' || result === 'unknown')
    expect(
      problems.map(({check, seen}) => `${check}: ${seen}`),
      `after ${steps} steps`,
    ).toEqual([])
    expect(report.error).toBeUndefined()
    if (steps === 0) expect(report.leftOpen).toMatchObject([{reason: 'out of time'}])
    if (!report.leftOpen?.length || steps >= report.steps.length) return
  }
})
