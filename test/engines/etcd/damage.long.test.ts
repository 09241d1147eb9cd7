// Compares the predictions of `wal verify` with real starts of etcd. Installs two releases, which needs Go.
import {cpSync, rmSync} from 'node:fs'
import {extname, join} from 'node:path'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {readDataDirectory} from '../../../src/engines/etcd/disk/index.ts'
import {ETCD} from '../../../src/engines/etcd/program.ts'
import {findProgram, installProgram} from '../../../src/engines/go-program.ts'
import {Home} from '../../helpers/chronik.ts'
import {expectAgreement, type Outcome, runTrials, tally, tallyText} from '../../helpers/damage-agreement.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {DAMAGE, MemberFiles} from './damage.ts'
import {churn, contents, fill, runEtcd} from './real-etcd.ts'

const RECOVERED = /newRaft .* term: (\d+), commit: (\d+), applied: \d+, lastindex: (\d+)/
const FAILURE = /"level":"(?:fatal|panic)".*?"msg":(.*)|^(?:panic|fatal error): (.*)/m
const home = new Home()
afterAll(() => home.remove())

describe.each([ETCD.latest, '3.5.2'])('etcd %s', release => {
  const intact = join(home.dir, release)
  beforeAll(async () => {
    await installProgram(ETCD, {options: {release}, log() {}})
    await runEtcd(findProgram(ETCD, {release}), intact, fill)
  }, 600_000)

  it.each(sampled(DAMAGE))('does what is predicted: %s', async (name, _problem, _action, damage) => {
    const dir = `${intact} ${name}`
    cpSync(intact, dir, {recursive: true})
    damage(new MemberFiles(dir))
    const {action, text} = readDataDirectory(dir).nextStart!
    const {hasStarted, log} = await runEtcd(findProgram(ETCD, {release}), dir)
    expect(hasStarted, log.slice(-2_000)).toBe(action !== 'refuses-to-start')
    if (hasStarted) expect(RECOVERED.exec(log)?.slice(1)).toEqual(text.match(/\d+/g))
  })
})

/** The newest segment is a kind of its own. The database has no checksums, so it gets a run of its own too. */
it.each(
  sampled<[string, RegExp]>([
    ['every file', /./],
    ['the database', /db$/],
  ]),
)('wal verify agrees with etcd on random damage to %s', {timeout: 900_000}, async (scope, files) => {
  await installProgram(ETCD, {options: {}, log() {}})
  const program = findProgram(ETCD, {})
  const [intact, older, unchanged] = ['intact', 'older', 'unchanged'].map(name => join(home.dir, scope, name))
  for (const round of [1, 2, 3]) {
    if (round === 3) cpSync(intact, older, {recursive: true})
    await runEtcd(program, intact, send => churn(send, round))
  }
  // Preallocated space that etcd never reads.
  for (const name of ['0.tmp', '1.tmp']) rmSync(join(intact, 'member/wal', name), {force: true})

  async function read(dir: string): Promise<{found?: string; log: string}> {
    let found: string | undefined
    const {log} = await runEtcd(program, dir, async send => {
      found = await contents(send).catch(() => undefined)
    })
    return {found, log}
  }
  cpSync(intact, unchanged, {recursive: true})
  const expected = (await read(unchanged)).found
  expect(expected).toContain('user3')
  expect(readDataDirectory(intact).nextSteps).toEqual([])

  const {tail} = new MemberFiles(intact)
  const kindOf = (file: string) => (files.test(file) ? (tail.endsWith(file) ? 'tail' : extname(file)) : undefined)
  const start = async (dir: string): Promise<Outcome> => {
    const {found, log} = await read(dir)
    if (found !== undefined) return {started: true, lostData: found !== expected}
    return {
      started: false,
      note: FAILURE.exec(log)?.slice(1).join('').replaceAll(dir, '').slice(0, 200) ?? 'it serves no read',
    }
  }
  const found = await tally(
    {intact, older},
    await runTrials({intact, older}, start, {kindOf, count: sized({long: 30, large: 200})}),
  )
  console.log(`etcd ${ETCD.latest}, ${scope}: ${tallyText(found)}`)
  expectAgreement(found)
})
