import {existsSync, readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {SUITES} from '../../src/run/suites.ts'
import {outcome, withoutProgress} from '../helpers/chronik.ts'
import {failing, home, lab, latest, report} from './verify.setup.ts'

const SEED = '7f3a91'

describe('verify recovery', () => {
  it('the sound build passes the brief form, and leaves a run that can be shown', async () => {
    const done = await home.run(['verify', 'recovery', '--brief', '--seed', SEED])
    expect(done.code, done.stdout + done.stderr).toBe(0)
    expect(withoutProgress(done.stderr)).toBe('')
    const r = report()
    expect(r).toMatchObject({result: 'pass', exitCode: 0, seed: SEED, interrupted: false, suite: 'recovery', phase: 4})
    expect(r.table.map(({match}) => match?.result)).toEqual(['same', 'same', 'same'])
    const stepsIn = (output: string) => output.match(/^PASS +\d+ .*/gm)
    expect(stepsIn(done.stdout)).toHaveLength(r.steps.length)
    // A passed run keeps its evidence but not the nodes' data.
    expect(readdirSync(latest()).sort()).toEqual([
      'events.jsonl',
      'evidence.jsonl.gz',
      'history.jsonl',
      'inventory.json',
      'plan.json',
      'replica-logs.jsonl',
      'report.html',
      'report.json',
      'report.md',
      'report.xml',
    ])
    const shown = await home.ok('report', 'show')
    expect(stepsIn(shown.stdout)).toEqual(stepsIn(done.stdout))
    const listed = await home.ok('report', 'ls', '--json')
    expect(JSON.parse(listed.stdout.split('\n')[0])).toMatchObject({suite: 'recovery', result: 'pass', seed: SEED})
  })

  it('a planted bug fails its check, and the bytes that show it are kept', async () => {
    const planted = ['--plant', 'ignore-hardstate', '--seed', SEED]
    const done = await home.run(['verify', 'recovery', '--fail-fast', ...planted])
    const r = report()
    const [first] = failing(r)
    expect([done.code, first.check]).toEqual([1, 'hard-state-recovered'])
    expect(r.again).toMatch(new RegExp(`chronik verify recovery .*--plant ignore-hardstate .*--seed ${SEED}`))
    const [{file, at}] = first.cites.filter(cite => cite.kind === 'place')
    const dump = await home.ok('wal', 'dump', join(latest(), file), '--at', `${at}`, '--hex')
    expect(dump.stdout).toContain('HardState')
    expect(readdirSync(join(latest(), 'nodes'))).toContain('n1.log')
  })
})

describe('labs of users', () => {
  it('run only when named, in a process of their own, without secrets', async () => {
    const told = join(home.dir, 'told.json')
    const file = lab(
      'nosy.ts',
      `import {writeFileSync} from 'node:fs'
import {lab} from 'chronik/lab'

writeFileSync(${JSON.stringify(told)}, JSON.stringify({env: Object.keys(process.env), pid: process.pid}))
export default lab({name: 'nosy', cluster: {nodes: 1}}, async ({check}) => {
  console.log('noise')
  check.that('it ran', true, {expected: 'a', seen: 'a'})
})
`,
    )
    const env = {AWS_SECRET_ACCESS_KEY: 'x', MY_TOKEN: 'y'}
    // A file that lies in the working directory is not looked for: only what is typed as a file is one.
    const unnamed = await home.run(['verify', 'nosy'], {cwd: join(home.dir, 'labs'), env})
    expect(unnamed.code).toBe(2)
    expect(existsSync(told)).toBe(false)
    const child = home.start(['verify', file], {env})
    const done = await outcome(child)
    expect(done.code, `${done.stdout}\n${done.stderr}`).toBe(0)
    expect(done.stdout).not.toContain('noise')
    const {env: seen, pid} = JSON.parse(readFileSync(told, 'utf8'))
    expect(seen).not.toContain('AWS_SECRET_ACCESS_KEY')
    expect(seen).not.toContain('MY_TOKEN')
    expect(pid).not.toBe(child.pid)
  })
})

describe('what verify refuses', () => {
  it.each([
    ['verify', 'recovery'],
    ['verify recover', '"recover"'],
    ['verify ./nowhere.ts', './nowhere.ts'],
    ['verify recovery --plant nothing', 'ignore-hardstate'],
    ['verify recovery --seed XYZ', '--seed'],
    ['verify recovery --rate fast', '--rate'],
    ['verify recovery --phase 2', 'recovery'],
    ['verify recovery --acks 1', '--acks'],
    ['verify recovery -c mine --set timing=calm', '--set'],
    ['verify durability --incidents fire', 'kill'],
    ['verify upgrade', 'upgrade'],
    ['verify scenarios -n 5', '--nodes'],
    ['report show never', 'never'],
  ])('%s, and names %s', async (line, named) => {
    expect(await home.run(line.split(' '))).toMatchObject({code: 2, stdout: '', stderr: expect.stringContaining(named)})
  })

  it('a cluster that is not up: exit 5; none is made', async () => {
    const done = await home.run(['verify', 'recovery', '-c', 'nowhere', '--yes'])
    expect(done).toMatchObject({code: 5, stderr: expect.stringContaining('nowhere')})
    expect(existsSync(join(home.clusters, 'nowhere'))).toBe(false)
  })

  it('verify ls: every suite, what it proves and what it needs', async () => {
    const {stdout} = await home.ok('verify', 'ls', '--json')
    const suites = stdout
      .trim()
      .split('\n')
      .map(line => JSON.parse(line))
    expect(suites.map(s => s.name)).toEqual(
      SUITES.map(s => s.name).filter(name => !['upgrade', 'restart'].includes(name)),
    )
    for (const s of suites) expect([s.name, s.exists, s.proves.length > 20]).toEqual([s.name, true, true])
    expect(suites.find(s => s.name === 'cut-points')).toMatchObject({embeddedOnly: true})
    const onKafka = await home.ok('verify', 'ls', '--engine', 'kafka')
    expect(onKafka.stdout).toMatch(/^ +recovery /m)
    expect(onKafka.stdout).not.toMatch(/^ +cut-points /m)
    expect(onKafka.stderr).toMatch(/^n\/a: .*cut-points/m)
    const plants = await home.ok('verify', 'ls', '--plants')
    for (const id of ['R04', 'W01', 'W17']) expect(plants.stdout).toMatch(new RegExp(`^${id} `, 'm'))
  })
})
