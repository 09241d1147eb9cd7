import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import type {Report} from '../../src/report/report.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {sampled} from '../helpers/sized.ts'
import {home, resultsOf, run} from './app.setup.ts'

// These tests mostly wait for rebalances and timeouts, each on its own cluster, so two of them run at a time.
vi.setConfig({maxConcurrency: 2})

const RELAY = '--input orders --output invoices'
const AT_LEAST_ONCE = `${RELAY} --duplicates allowed`
const IMPATIENT = `${AT_LEAST_ONCE} --within 15s`
const OUTBOX = '--feed http://127.0.0.1:{port} --output events --duplicates allowed --steps crash --env OUTBOX='
const PROGRAMS = 'test/app/programs'

/** `command`: the flags, and after ` -- node ` the program. */
const verify = (command: string) => run(['--json', ...command.split(' ')])

describe('programs on trial', {timeout: 400_000, concurrent: true}, () => {
  it('the first command of the guide finds that offsets are committed too early', async () => {
    const [, typed] = /^\$ chronik verify app (.*)/m.exec(readFileSync(join(projectRoot, 'docs/app.md'), 'utf8')) ?? []
    const done = await verify(typed)
    expect(resultsOf(done)).toMatchObject({everyInputHasItsOutput: 'fail', committedAfterDone: 'fail'})
    expect(done.code).toBe(1)
  })

  it.each(
    sampled([
      `${AT_LEAST_ONCE} --steps broker,crash -- node examples/sound.js`,
      `${AT_LEAST_ONCE} --steps first,reject,again -- node examples/sound.js`,
      `${RELAY} --ignore at --steps quiet -- node ${PROGRAMS}/counts.js`,
      `${OUTBOX}{dir}/outbox -- node ${PROGRAMS}/outbox.js {port}`,
      `--output events --steps broker,crash -- node ${PROGRAMS}/writes.js`,
    ]),
  )('passes %s', async command => {
    const done = await verify(command)
    expect(new Set(Object.values(resultsOf(done)))).toEqual(new Set(['pass']))
    expect(done.code).toBe(0)
  })

  it.each(
    sampled([
      ['everyInputHasItsOutput', `${IMPATIENT} --steps refuse -- node examples/swallows-errors.js`],
      ['everyInputHasItsOutput', `${IMPATIENT} --steps reject -- node examples/swallows-errors.js`],
      ['resumes', `${IMPATIENT} --steps crash -- node examples/hangs.js`],
      ['inOrderForEachKey', `${IMPATIENT} --steps leaders -- node examples/reorders.js`],
      ['other', `${RELAY} --ignore at --steps crash -- node ${PROGRAMS}/counts.js`],
      ['everyInputHasItsOutput', `${OUTBOX}/dev/null -- node ${PROGRAMS}/outbox.js {port}`],
      ['noneTwice', `${RELAY} --steps retry -- node examples/sound.js`],
      ['noneTwice', `${RELAY} --steps crash -- node examples/sound.js`],
      ['everyInputHasItsOutput', `${IMPATIENT} --output audit --steps crash -- node ${PROGRAMS}/half-awaited.js`],
    ]),
  )('fails %s for %s', async (check, command) => {
    const done = await verify(command)
    expect(resultsOf(done)).toMatchObject({[check]: 'fail'})
    expect(done.code).toBe(1)
  })

  it('an instance that stops consuming is reported once, although the other takes over', async () => {
    const done = await verify(`${IMPATIENT} --steps sleep,again -- node ${PROGRAMS}/gives-up.js`)
    expect(resultsOf(done)).toMatchObject({resumes: 'fail'})
    const {steps}: Report = JSON.parse(done.stdout)
    expect(steps.slice(0, 2).map(({result}) => result)).toEqual(['fail', 'pass'])
  })

  it('one that only reads is judged by a command that tells what it has done', async () => {
    const file = join(home.dir, 'archive.txt')
    writeFileSync(file, '')
    const flags = '--input orders --duplicates allowed --steps crash --json'.split(' ')
    const done = await run([...flags, '--done', `cat ${file}`, '--', 'node', `${PROGRAMS}/reads.js`, file])
    expect(resultsOf(done)).toMatchObject({everyInputHasItsOutput: 'pass', resumes: 'pass'})
    expect(done.code).toBe(0)
  })
})
