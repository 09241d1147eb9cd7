import {createHash} from 'node:crypto'
import {copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {type Admin, Kafka, logLevel} from 'kafkajs'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {moveToFreePorts, released, unpack} from '../helpers/released.ts'

/** How many checks passed in the bundled run of each version. */
const CHECKS_PASSED: Record<string, number> = {
  '0e96de8': 86,
  '87b1907f': 91,
  '455a41d8': 100,
  '1fc9a1e1': 11,
  '7c97355f': 101,
  '723a57a1': 101,
  '2892b6ff': 101,
}

const VERSIONS = readdirSync(released)
const ENGINE_FILES = ['user-engine.ts', 'user-server.mjs']

/**
 * Whether the version has these files, and is the first in the list that has them with this content. A test that depends
 * only on them would be the same for the other versions.
 */
function isFirstWith(version: string, names: string[]): boolean {
  const isSame = (other: string, name: string): boolean => {
    const [own, others] = [version, other].map(folder => join(released, folder, name))
    return existsSync(own) && existsSync(others) && readFileSync(own).equals(readFileSync(others))
  }
  return VERSIONS.find(other => names.every(name => isSame(other, name))) === version
}

describe.each(VERSIONS)('what users of %s have', version => {
  const given = join(released, version)
  const home = new Home()
  const inGiven = (name: string): string => join(given, name)
  const hasNew = (...names: string[]): boolean => isFirstWith(version, names)

  beforeAll(async () => {
    await unpack(inGiven('cluster-kept.tgz'), home.clusters)
    await moveToFreePorts(join(home.clusters, 'kept', 'cluster.json'))
    copyFileSync(inGiven('run-recovery.tgz'), join(home.dir, 'run.tgz'))
    copyFileSync(inGiven('user-lab.ts'), join(home.dir, 'user-lab.ts'))
  })
  afterAll(() => home.remove())

  it('a stopped cluster comes up and has every record and every committed offset', {timeout: 120_000}, async () => {
    const up = JSON.parse((await home.ok('cluster', 'up', '-c', 'kept', '--timeout', '60s', '--json')).stdout)
    expect(await contentsOf(up.bootstrap)).toEqual(JSON.parse(readFileSync(inGiven('expected.json'), 'utf8')))
  })

  it('the bundle of a run is judged as it was', async () => {
    const replayed = await home.run(['report', 'replay', 'run.tgz'])
    // What is counted from another moment may differ, no verdict does.
    expect(replayed.stdout.split('\n')).toContain(`${CHECKS_PASSED[version]} passed, 0 failed, 0 unknown`)
    expect(replayed.code).toBe(0)
  })

  if (hasNew('user-lab.ts'))
    it('a lab passes', {timeout: 200_000}, async () => {
      const proved = await home.run(['verify', './user-lab.ts'])
      expect(proved.stdout).toMatch(/\d+ passed, 0 failed, 0 unknown/)
      expect(proved.code).toBe(0)
    })

  if (hasNew(...ENGINE_FILES))
    it('an engine file passes recovery', {timeout: 200_000}, async () => {
      for (const name of ENGINE_FILES) copyFileSync(inGiven(name), join(home.dir, name))
      const {stdout, code} = await home.run(['verify', 'recovery', '--engine', './user-engine.ts', '--json'])
      expect([code, JSON.parse(stdout).result]).toEqual([0, 'pass'])
    })

  for (const lab of ['user-engine-lab.ts', 'user-crash-lab.ts'].filter(name => hasNew(name, ...ENGINE_FILES)))
    it(`${lab} passes on the engine file`, {timeout: 900_000}, async ({skip}) => {
      skip(lab === 'user-crash-lab.ts' && process.platform !== 'linux', 'writes are tracked only on Linux')
      for (const name of [lab, ...ENGINE_FILES]) copyFileSync(inGiven(name), join(home.dir, name))
      const {stdout, code} = await home.run(['verify', `./${lab}`, '--engine', './user-engine.ts', '--json'])
      expect([code, JSON.parse(stdout).result]).toEqual([0, 'pass'])
    })

  if (hasNew('user-command-lab.ts'))
    it('the regression test of a command passes', {timeout: 200_000}, async ({skip}) => {
      skip(process.platform !== 'linux', 'writes are tracked only on Linux')
      copyFileSync(inGiven('user-command-lab.ts'), join(home.dir, 'user-command-lab.ts'))
      const {stdout, code} = await home.run(['verify', './user-command-lab.ts', '--json'])
      expect([code, JSON.parse(stdout).result]).toEqual([0, 'pass'])
    })

  if (hasNew('user-adapter.mjs'))
    it('an adapter passes', {timeout: 900_000}, async ({skip}) => {
      skip(process.platform !== 'linux', 'writes are tracked only on Linux')
      copyFileSync(inGiven('user-adapter.mjs'), join(home.dir, 'user-adapter.mjs'))
      const {stdout, code} = await home.run(['crash', '--adapter', 'node ./user-adapter.mjs', '--json'])
      expect([code, JSON.parse(stdout).result]).toEqual([0, 'pass'])
    })

  if (hasNew('user-accepted.json'))
    it('an accepted finding does not fail the search', {timeout: 200_000}, async ({skip}) => {
      skip(process.platform !== 'linux', 'writes are tracked only on Linux')
      const search = [
        'crash',
        '--setup=echo old > config',
        '--run=echo new > config && sync config',
        '--check=grep -qxE "old|new" config',
      ]
      expect(await home.run(search)).toMatchObject({code: 1})
      expect(await home.run([...search, '--accepted', inGiven('user-accepted.json')])).toMatchObject({code: 0})
    })

  if (hasNew('user-test.mjs'))
    it('a program that uses the library passes', {timeout: 200_000}, async ({skip}) => {
      const searchesCrashes = readFileSync(inGiven('user-test.mjs'), 'utf8').includes('crashCommand')
      skip(searchesCrashes && process.platform !== 'linux', 'writes are tracked only on Linux')
      const cwd = join(home.dir, 'project')
      mkdirSync(join(cwd, 'node_modules'), {recursive: true})
      symlinkSync(projectRoot, join(cwd, 'node_modules', 'chronik'))
      copyFileSync(inGiven('user-test.mjs'), join(cwd, 'test.mjs'))
      const done = await execa(process.execPath, ['test.mjs'], {cwd, env: home.env, extendEnv: false, reject: false})
      expect(done.exitCode, done.stderr).toBe(0)
    })
})

/** Every record of every topic and every committed offset, in the shape of `expected.json`. */
async function contentsOf(brokers: string[]): Promise<unknown> {
  const kafka = new Kafka({clientId: 'compat', brokers, logLevel: logLevel.NOTHING, retry: {retries: 20}})
  const admin = kafka.admin()
  const consumer = kafka.consumer({groupId: 'reader'})
  await Promise.all([admin.connect(), consumer.connect()])
  try {
    const topics = ['audit.log', 'orders', 'single_copy']
    const ends: Record<string, {low: string; high: string}> = {}
    for (const topic of topics)
      for (const {partition, low, high} of await answered(() => admin.fetchTopicOffsets(topic)))
        ends[`${topic}/${partition}`] = {low, high}

    const rows: Record<string, unknown[][]> = {}
    const unread = new Set(Object.keys(ends).filter(at => ends[at].high !== ends[at].low))
    await consumer.subscribe({topics, fromBeginning: true})
    await new Promise<void>((resolve, reject) => {
      consumer
        .run({
          eachMessage: async ({topic, partition, message: {offset, key, value, headers, timestamp}}) => {
            const at = `${topic}/${partition}`
            const told = Object.entries(headers ?? {}).map(([name, text]) => [name, String(text)])
            rows[at] ??= []
            rows[at].push([offset, text(key), text(value), Object.fromEntries(told), timestamp])
            if (Number(offset) + 1 >= Number(ends[at].high)) unread.delete(at)
            if (unread.size === 0) resolve()
          },
        })
        .catch(reject)
    })
    const records = Object.entries(rows).map(([at, read]) => {
      const inOrder = read.sort((a, b) => Number(a[0]) - Number(b[0]))
      const sha256 = createHash('sha256').update(JSON.stringify(inOrder)).digest('hex')
      return [at, {count: read.length, sha256}]
    })
    return {ends, billing: await committed(admin), records: Object.fromEntries(records)}
  } finally {
    await Promise.all([consumer.disconnect(), admin.disconnect()])
  }
}

async function committed(admin: Admin): Promise<unknown> {
  const [{partitions}] = await answered(() => admin.fetchOffsets({groupId: 'billing', topics: ['orders']}))
  return partitions.map(p => [p.partition, p.offset]).sort()
}

/** Leaders and coordinators may still be sought for a moment after a start. */
async function answered<T>(ask: () => Promise<T>): Promise<T> {
  for (let left = 100; ; left--)
    try {
      return await ask()
    } catch (error) {
      if (left === 0 || !(error as {retriable?: boolean}).retriable) throw error
      await new Promise(resolve => setTimeout(resolve, 200))
    }
}

function text(bytes: Buffer | null): string | null {
  return bytes?.toString() ?? null
}
