import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {failing, home, lab, report} from './verify.setup.ts'

describe('verify recovery', () => {
  it('the sound build passes every check', async () => {
    await home.ok('verify', 'recovery')
    const r = report()
    expect(r.counts).toMatchObject({passed: 122, failed: 0, unknown: 0})
    expect(r.steps.map(({result}) => result)).toEqual(Array(11).fill('pass'))
    expect(verdictsOf(r).map(v => v.check)).toEqual(
      expect.arrayContaining(['no-uncommitted-read', 'transactions-atomic', 'no-transaction-hangs', 'replicas-agree']),
    )
    expect(r.load?.acknowledged).toBeGreaterThan(200)
    expect(Object.keys(r.times).sort()).toEqual([
      'electionMs',
      'rejoinMs',
      'restartMs',
      'totalMs',
      'upMs',
      'writesStoodMs',
    ])
  })

  // The node recovers an older HardState. But if it was killed after its first snapshot, it misreads the HardState in
  // the head of the new segment, and refuses its log. So only the check is the same in every run, and not its lines.
  it('planted with W01, it fails at the check that names the cause', async () => {
    const {code} = await home.run(['verify', 'recovery', '--plant', 'W01', '--fail-fast'])
    expect([code, failing(report())[0].check]).toEqual([1, 'hard-state-recovered'])
  })

  it('--runs and --out: a summary, and a folder for each run', async () => {
    const out = join(home.dir, 'chronik-report')
    const file = join(home.dir, 'short.ts')
    writeFileSync(
      file,
      `import {lab} from 'chronik/lab'\nexport default lab({name: 'short', cluster: {nodes: 1}}, async ({check}) => void check.that('it ran', true))\n`,
    )
    const done = await home.run(['verify', file, '--out', out, '--runs', '2', '--json'])
    const reports = done.stdout
      .split('\n')
      .filter(line => line !== '')
      .map(line => JSON.parse(line) as Report)
    // So that a failure of this test names its cause.
    expect(reports.flatMap(verdictsOf).filter(v => v.result === 'fail' || v.result === 'unknown')).toEqual([])
    expect(done.code, `${reports.map(r => r.error?.message)}\n${done.stderr}`).toBe(0)
    expect(reports.map(r => r.result)).toEqual(['pass', 'pass'])
    const summary = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
    expect(summary.runs.map((r: {dir: string}) => r.dir)).toEqual(['runs/1-short', 'runs/2-short'])
    expect(report(join(out, 'runs', '2-short')).result).toBe('pass')
  })
})

describe('labs of users', () => {
  it('the lost follower of the help passes', async () => {
    const file = lab(
      'lost-follower.ts',
      `import {lab} from 'chronik/lab'

export default lab('a follower that slept', async ({cluster, load, check}) => {
  const follower = await cluster.follower()
  await load.start({rate: 100, acks: 'all'})
  await follower.pause()
  await load.acknowledged(60, {withinMs: 5_000})
  await follower.resume()
  await cluster.until(follower.caughtUp, {withinMs: 5_000})
  check.equal('same log as the leader', await follower.logHash(), await (await cluster.leader()).logHash())
  check.history('nothing lost', await load.stop())
})
`,
    )
    const done = await home.run(['verify', file])
    expect(done.code, done.stdout + done.stderr).toBe(0)
    expect(report().steps[0]).toMatchObject({result: 'pass', checks: {length: 2}})
  })

  it('a lab that breaks, or that checks nothing, is unknown and never passed', async () => {
    const broken = await home.run([
      'verify',
      lab(
        'broken.ts',
        `import {lab} from 'chronik/lab'\nexport default lab('broken', async () => { throw new Error('oh') })\n`,
      ),
    ])
    expect(broken.code).toBe(3)
    expect(verdictsOf(report())[0]).toMatchObject({result: 'unknown', seen: expect.stringMatching(/^oh\b/)})
    const empty = await home.run([
      'verify',
      lab('empty.ts', `import {lab} from 'chronik/lab'\nexport default lab('empty', async () => undefined)\n`),
    ])
    expect(empty.code).toBe(3)
    expect(report().counts).toMatchObject({passed: 0, failed: 0, unknown: 0})
    const none = await home.run(['verify', lab('none.ts', 'export const x = 1\n')])
    expect(none.code).toBe(2)
    expect(none.stderr).toContain('lab()')
  })

  it('a lab that never ends is stopped at --timeout', async () => {
    const source = `import {lab} from 'chronik/lab'\nexport default lab('endless', () => new Promise(() => undefined))\n`
    const {code} = await home.run(['verify', lab('endless.ts', source), '--timeout', '3s'])
    expect([code, report().error?.code]).toEqual([3, 'CHRONIK_LAB_LATE'])
  })
})
