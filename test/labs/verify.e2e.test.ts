import {existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import type {Report} from '../../src/report/report.ts'
import {SUITES} from '../../src/run/suites.ts'
import {outcome, withoutProgress} from '../helpers/chronik.ts'
import {home, lab, latest, report} from './verify.setup.ts'

const SEED = '7f3a91'
const verdicts = (r: Report) => r.steps.flatMap(s => s.checks)
const failing = (r: Report) => verdicts(r).filter(v => v.result === 'fail')

describe('verify recovery', () => {
  it('the sound build passes every check, and prints a line for each step', async () => {
    const done = await home.run(['verify', 'recovery', '--seed', SEED])
    expect(`${done.stdout}\n${done.stderr}`).toMatch(/122 passed, 0 failed, 0 unknown/)
    expect(done.code).toBe(0)
    expect(withoutProgress(done.stderr)).toBe('')
    const printed = done.stdout.trimEnd().split('\n')
    const lines = printed.filter(line => !/power losses? removed/.test(line))
    expect(lines[0]).toBe(`recovery on a temporary cluster: 3 nodes, embedded, seed ${SEED} (default is not touched)`)
    expect(lines[1]).toMatch(/^PASS {2}1 {2}follower killed, rejoins {6}\d+ checks +\d+\.\d s +rejoin \d+\.\d s$/)
    expect(lines[2]).toMatch(
      /^PASS {2}2 {2}leader failover +\d+ checks +\d+\.\d s +election \d+ ms, writes blocked \d+ ms$/,
    )
    const steps: Array<[title: string, note: RegExp]> = [
      ['repeated leader crashes', /^n\d n\d n\d$/],
      ['rolling restart', /^$/],
      ['crash during an election', /^n\d as (pre-)?candidate of term \d+$/],
      ['crash during a snapshot', /^n\d at snapshot\.rename\.before$/],
      ['all killed, all restarted', /^leader after \d+\.\d s$/],
      ['all killed during recovery', /^last kill \d+ ms into the start$/],
      ['power loss on all nodes', /^/],
      ['every acknowledged write', /^[\d,]+ acknowledged: 0 lost, 0 duplicated, 0 reordered$/],
    ]
    for (const [i, [title, note]] of steps.entries()) {
      const line = lines[3 + i]
      expect(line).toMatch(
        new RegExp(`^PASS {2}${`${3 + i}`.padEnd(3)}${title.padEnd(28)} {2}\\d+ checks +\\d+\\.\\d s`),
      )
      expect(line.replace(/^.* checks +\S+ s */, '')).toMatch(note)
    }
    expect(lines[11]).toMatch(
      /^PASS {2}11 replicas compared +1 check .* (\d+) of \1 replicas of \d+ partitions compared/,
    )
    // The width of a column follows the digits of its terms and indexes.
    expect(lines[12]).toBe(
      `${'      BEFORE (disk)'.padEnd(lines[13].lastIndexOf('term '))}AFTER (node), __raft_metadata/0`,
    )
    for (const n of [1, 2, 3])
      expect(lines[12 + n]).toMatch(new RegExp(`^n${n} {4}(term \\d+ vote \\d+ commit \\d+) +\\1 +same$`))
    const [reportLine, lastLine] = lines.slice(16).filter(line => !line.startsWith('time '))
    expect(reportLine).toBe('report ~/.local/state/chronik/runs/latest/report.html (chronik report open)')
    expect(lastLine).toMatch(
      /^PASS: 122 passed, 0 failed, 0 unknown {4}\d+\.\d s {4}based on client history, Raft state and disk contents$/,
    )
    const r = report()
    expect(r).toMatchObject({result: 'pass', exitCode: 0, seed: SEED, interrupted: false, suite: 'recovery', phase: 4})
    expect(verdicts(r).map(v => v.check)).toEqual(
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
    // A passed run keeps its evidence but not the nodes' data.
    expect(readdirSync(latest()).sort()).toEqual([
      'events.jsonl',
      'evidence.jsonl.gz',
      'history.jsonl',
      'plan.json',
      'replica-logs.jsonl',
      'report.html',
      'report.json',
      'report.md',
      'report.xml',
    ])
    const shown = await home.ok('report', 'show')
    expect(shown.stdout.split('\n').slice(0, 9)).toEqual(printed.slice(0, 9))
    const listed = await home.ok('report', 'ls', '--json')
    expect(JSON.parse(listed.stdout.split('\n')[0])).toMatchObject({suite: 'recovery', result: 'pass', seed: SEED})
  })

  it.each([
    ['ignore-hardstate', /as if no HardState had ever been written/],
    ['W01', /mistaken for Entry (\w+ )*term \d+ index \d+/],
    ['drop-newest-entries', /newest entries were dropped/],
  ])(
    'planted with %s, with the same seed, it fails at the check that names the cause',
    async (plant, cause) => {
      const done = await home.run(['verify', 'recovery', '--seed', SEED, '--plant', plant, '--fail-fast'])
      expect(done.stdout).toMatch(/^FAIL {2}\d\.\d+ {2}the recovered HardState matches the disk/m)
      expect(done.code).toBe(1)
      const r = report()
      const first = failing(r)[0]
      expect(first.check).toBe('hard-state-recovered')
      expect(first.lines.find(l => l.label === 'cause')?.text).toMatch(cause)
      expect(done.stdout.trimEnd().split('\n').at(-1)).toMatch(
        new RegExp(`failed, \\d+ unknown {4}rerun: (npx )?chronik verify recovery --plant ${r.plant} --seed ${SEED}$`),
      )
      // The bytes that show it are kept, where the verdict says they are.
      const see = first.lines.find(l => l.label === 'see')?.text ?? ''
      const [, file, at] = /RUN\/(\S+) --at (\d+)/.exec(see) ?? []
      expect(existsSync(join(latest(), file)), see).toBe(true)
      const dump = await home.ok('wal', 'dump', join(latest(), file), '--at', at, '--hex')
      expect(dump.stdout).toContain('HardState')
      expect(readdirSync(join(latest(), 'nodes'))).toContain('n1.log')
      // On a busy machine such a broker may come to rest without a leader: what waits for one then waits to its own
      // deadline.
    },
    150_000,
  )

  it('--repeat and --out: a summary, and a folder for each run', async () => {
    const out = join(home.dir, 'chronik-report')
    const file = join(home.dir, 'short.ts')
    writeFileSync(
      file,
      `import {lab} from 'chronik/lab'\nexport default lab('short', async ({check}) => void check.that('it ran', true))\n`,
    )
    const done = await home.run(['verify', file, '--out', out, '--runs', '2', '--json'])
    const reports = done.stdout
      .split('\n')
      .filter(line => line !== '')
      .map(line => JSON.parse(line) as Report)
    // So that a failure of this test names its cause.
    expect(reports.flatMap(verdicts).filter(v => v.result === 'fail' || v.result === 'unknown')).toEqual([])
    expect(done.code, `${reports.map(r => r.error?.message)}\n${done.stderr}`).toBe(0)
    expect(reports.map(r => r.result)).toEqual(['pass', 'pass'])
    const summary = JSON.parse(readFileSync(join(out, 'report.json'), 'utf8'))
    expect(summary.runs.map((r: {dir: string}) => r.dir)).toEqual(['runs/1-short', 'runs/2-short'])
    expect(report(join(out, 'runs', '2-short')).result).toBe('pass')
  })
})

describe('labs of users', () => {
  it('run only when named, in a process of their own, without secrets, with an end', async () => {
    const told = join(home.dir, 'told.json')
    const file = lab(
      'nosy.ts',
      `import {writeFileSync} from 'node:fs'
import {lab} from 'chronik/lab'

writeFileSync(${JSON.stringify(told)}, JSON.stringify({env: Object.keys(process.env), pid: process.pid}))
export default lab('nosy', async ({check}) => {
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
    const endless = lab(
      'endless.ts',
      `import {lab} from 'chronik/lab'\nexport default lab('endless', () => new Promise(() => undefined))\n`,
    )
    const late = await home.run(['verify', endless, '--timeout', '3s'])
    expect(late.code).toBe(3)
    expect(late.stderr).toMatch(/timed out after \d+ s/)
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
    expect(broken.stdout).toMatch(/UNKNOWN {2}1\.1 {2}the lab runs to its end +oh/)
    const empty = await home.run([
      'verify',
      lab('empty.ts', `import {lab} from 'chronik/lab'\nexport default lab('empty', async () => undefined)\n`),
    ])
    expect(empty.code).toBe(3)
    expect(empty.stdout).toMatch(/0 passed, 0 failed, 0 unknown/)
    const none = await home.run(['verify', lab('none.ts', 'export const x = 1\n')])
    expect(none.code).toBe(2)
    expect(none.stderr).toMatch(/must default-export the result of lab\(\)/)
  })
})

describe('what verify refuses', () => {
  it.each([
    [['verify'], /Specify a suite \(wal, raft, replication, recovery/],
    [['verify', 'recover'], /No suite "recover"/],
    [['verify', './nowhere.ts'], /No file \.\/nowhere\.ts/],
    [['verify', 'recovery', '--plant', 'nothing'], /Unknown planted bug "nothing"\. Available: .*ignore-hardstate/],
    [['verify', 'recovery', '--seed', 'XYZ'], /--seed: "XYZ"/],
    [['verify', 'recovery', '--rate', 'fast'], /--rate.*"fast" is not a rate/],
    [['verify', 'recovery', '--phase', '2'], /recovery is not in phase 2/],
    [['report', 'show', 'never'], /Run "never" does not exist/],
  ])('%j', async (args, message) => {
    const done = await home.run(args)
    expect(done.stderr).toMatch(message)
    expect(done.code).toBe(2)
    expect(done.stdout).toBe('')
  })

  it('a cluster that is not up: exit 5; none is made', async () => {
    const done = await home.run(['verify', 'recovery', '-c', 'nowhere', '--yes'])
    expect(done.code).toBe(5)
    expect(done.stderr).toMatch(/Cluster nowhere is not running/)
  })

  it('verify scenarios refuses a cluster that is not theirs', async () => {
    const {code, stderr} = await home.run(['verify', 'scenarios', '-n', '5'])
    expect(stderr).toContain('--nodes does not apply to scenarios: each scenario creates its own cluster.')
    expect(code).toBe(2)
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
    const told = (await home.ok('verify', 'ls')).stdout.split('\n')
    expect(told[0]).toMatch(/^Crashes and replication/)
    expect(suites.find(s => s.name === 'cut-points')).toMatchObject({embeddedOnly: true})
    const onKafka = await home.ok('verify', 'ls', '--engine', 'kafka')
    expect(onKafka.stdout).toMatch(/^ +recovery /m)
    expect(onKafka.stdout).not.toMatch(/^ +cut-points /m)
    expect(onKafka.stderr).toMatch(/^n\/a: .*cut-points/m)
    const plants = await home.ok('verify', 'ls', '--plants')
    for (const id of ['R04', 'W01', 'W17']) expect(plants.stdout).toMatch(new RegExp(`^${id} `, 'm'))
  })
})
