import {appendFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {type LogCapture, readCaptures} from '../../src/lab/evidence/log-captures/file.ts'
import {Home} from '../helpers/chronik.ts'
import {reportSchema} from './report-schema.ts'

let home: Home
let first: string
let second: string
const runs = (): string[] =>
  readdirSync(home.runs)
    .filter(name => /^\d/.test(name))
    .sort()

/** Two runs of a small lab: one that passes, one that fails. */
beforeAll(async () => {
  home = new Home()
  const lab = (name: string, wanted: number): string => {
    const file = join(home.dir, `${name}.ts`)
    writeFileSync(
      file,
      `import {lab} from 'chronik/lab'
export default lab('${name}', async ({cluster, load, check, step, time}) => {
  await load.start({rate: 100})
  await load.acknowledged(20, {withinMs: 20_000})
  await step('killed and back', async () => {
    const follower = await cluster.follower()
    await follower.kill()
    await follower.disk()
    await follower.start()
    await cluster.until(follower.caughtUp, {withinMs: 20_000})
    await check('fault-happened', 'hard-state-recovered')
    check.equal('nodes', cluster.nodes.length, ${wanted})
    time('rejoinMs', 5)
  })
  await step('read back', async () => { check.history('nothing lost', await load.stop()) })
})
`,
    )
    return file
  }
  expect((await home.run(['verify', lab('good', 3)])).code).toBe(0)
  first = runs()[0]
  expect((await home.run(['verify', lab('bad', 4)])).code).toBe(1)
  second = runs()[1]
}, 120_000)
afterAll(async () => {
  await home.remove()
})

describe('report', () => {
  it.each([0, 1])('report.json of a real run keeps to docs/report.schema.json (%s)', which => {
    const json = JSON.parse(readFileSync(join(home.runs, which === 0 ? first : second, 'report.json'), 'utf8'))
    expect(reportSchema.safeParse(json).error).toBeUndefined()
  })

  it('check: a stored run is judged again, to the same verdicts', async () => {
    const good = JSON.parse((await home.ok('report', 'check', first, '--json')).stdout)
    expect(good.checks.map((c: {now: string}) => c.now)).toEqual(['pass', 'pass', null, 'pass', 'pass'])
    const bad = await home.run(['report', 'check', second, '--json'])
    expect(bad.code).toBe(1)
    const said = JSON.parse(bad.stdout)
    expect(said).toMatchObject({result: 'fail', exitCode: 1})
    expect(said.checks.every((c: {same: boolean}) => c.same)).toBe(true)
  })

  it('open: says where the page lies when there is no desktop', async () => {
    const done = await home.ok('report', 'open', first)
    expect(done.stdout.trim()).toBe(`~/.local/state/chronik/runs/${first}/report.html`)
    const page = readFileSync(join(home.runs, first, 'report.html'), 'utf8')
    const [before, after] = readCaptures(join(home.runs, first))
    // A capture has a time limit, so on a busy machine it ends after the metadata group, which comes first.
    const statusOf = ({groups}: LogCapture) => groups[0].replicas.find(r => r.name === `n${before.restarts}`)?.status
    expect([statusOf(before), statusOf(after)]).toEqual(['killed', expect.stringMatching(/follower|LEADER/)])
    expect(page.match(/<details class="restart"/g)).toHaveLength(1)
  })

  it('compare: checks that ended differently, figures beside each other', async () => {
    const {stdout} = await home.ok('report', 'compare', first, second)
    expect(stdout).toMatch(/^lab-assertion +PASS +FAIL +killed and back: nodes$/m)
    expect(stdout).toMatch(/^rejoin +5 ms +5 ms +1\.00 x$/m)
  })

  it('bundle and replay: a run that was sent is judged again elsewhere; one that was changed is found out', async () => {
    const out = join(home.dir, 'sent.tgz')
    await home.ok('report', 'bundle', second, '--out', out)
    expect((await home.run(['report', 'bundle', second, '--out', out])).code).toBe(2)
    const other = new Home()
    try {
      const done = await other.run(['report', 'replay', out])
      expect(done.stderr).toBe('')
      expect(done.code).toBe(1)
      expect(done.stdout).toContain('chronik verify ')
      expect((await other.ok('report', 'ls')).stdout).toContain(second)
      const file = join(other.runs, second, 'history.jsonl')
      const lines = readFileSync(file, 'utf8').split('\n')
      const ended = lines.findIndex(line => line.includes('"final":true'))
      // The record that the last reading of all found at offset 0 was another one.
      writeFileSync(file, lines.map((l, n) => (n > ended ? l.replace(/\[0,"[^"]+"\]/, '[0,"another"]') : l)).join('\n'))
      const again = await other.run(['report', 'check', second])
      expect(again.stdout).toMatch(/^FAIL {2}2\.1 {2}nothing lost/m)
      appendFileSync(file, 'garbage\n')
      const broken = await other.run(['report', 'check', second, '--json'])
      expect(broken).toMatchObject({code: 3, stderr: expect.stringContaining('CHRONIK_BAD_EVIDENCE')})
    } finally {
      await other.remove()
    }
  })

  it('rm: asks, takes no "latest", deletes only runs, and latest names one that is there', async () => {
    expect((await home.run(['report', 'rm', 'latest', '--yes'])).code).toBe(2)
    expect(await home.run(['report', 'rm', first])).toMatchObject({code: 2, stderr: expect.stringContaining('--yes')})
    const foreign = join(home.dir, 'foreign')
    mkdirSync(foreign)
    writeFileSync(join(foreign, 'report.json'), readFileSync(join(home.runs, first, 'report.json')))
    writeFileSync(join(foreign, 'thesis.txt'), 'mine')
    const refused = await home.run(['report', 'rm', foreign, '--yes'])
    expect(refused.stderr).toMatch(/thesis\.txt/)
    expect(existsSync(join(foreign, 'report.json'))).toBe(true)
    await home.ok('report', 'rm', second, '--yes')
    expect(runs()).toEqual([first])
    expect((await home.ok('report', 'show', '--json')).stdout).toContain(first)
  })
})
