// Stored data of every release opens whole, and programs that follow the manual of the last release keep working.

import {copyFileSync, cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {moveToFreePorts, programs, released, unpack} from '../helpers/released.ts'
import {sampled} from '../helpers/sized.ts'

/** How many checks passed in the bundled run of each release. */
const CHECKS_PASSED: Record<string, number> = {
  '0e96de8': 86,
  '87b1907f': 91,
  '455a41d8': 100,
  '1fc9a1e1': 11,
  '7c97355f': 101,
  '723a57a1': 101,
  '2892b6ff': 101,
  '0e409ffa': 101,
  dd2cc732: 122,
}

const ONLY_LINUX = 'writes are tracked only on Linux'
const isLinux = process.platform === 'linux'

describe.each(sampled(readdirSync(released)))('the stored data of %s', version => {
  const home = new Home()
  const stored = (name: string): string => join(released, version, name)
  afterAll(() => home.remove())

  it('a stopped cluster comes up and has every record and every committed offset', {timeout: 120_000}, async () => {
    await unpack(stored('cluster-kept.tgz'), home.clusters)
    await moveToFreePorts(join(home.clusters, 'kept', 'cluster.json'))
    const up = JSON.parse((await home.ok('cluster', 'up', '-c', 'kept', '--timeout', '60s', '--json')).stdout)
    const env = {CHRONIK_ROOT: projectRoot}
    const {stdout} = await execa(process.execPath, [join(programs, 'read.mjs'), up.bootstrap.join(',')], {env})
    // The client logs the errors that it retries, each as one line of JSON.
    const contents = stdout.replace(/^\{"level":.*\n/gm, '')
    expect(JSON.parse(contents)).toEqual(JSON.parse(readFileSync(stored('expected.json'), 'utf8')))
  })

  it('the bundle of a run is judged as it was', async () => {
    copyFileSync(stored('run-recovery.tgz'), join(home.dir, 'run.tgz'))
    const replayed = await home.run(['report', 'replay', 'run.tgz'])
    // What is counted from another moment may differ, no verdict does.
    expect(replayed.stdout).toMatch(new RegExp(`^PASS\\D+${CHECKS_PASSED[version]}\\D+0\\D+0\\D*$`, 'm'))
    expect(replayed.code).toBe(0)
  })

  if (existsSync(stored('user-accepted.json')))
    it('an accepted finding does not fail the search', {timeout: 200_000}, async ({skip}) => {
      skip(!isLinux, ONLY_LINUX)
      const search = [
        'crash',
        '--setup=echo old > config',
        '--run=echo new > config && sync config',
        '--check=grep -qxE "old|new" config',
      ]
      expect(await home.run(search)).toMatchObject({code: 1})
      expect(await home.run([...search, '--accepted', stored('user-accepted.json')])).toMatchObject({code: 0})
    })
})

describe('the programs of the last release', {timeout: 900_000}, () => {
  const home = new Home()
  beforeAll(() => cpSync(programs, home.dir, {recursive: true}))
  afterAll(() => home.remove())

  it.for(
    sampled([
      {words: ['verify', './user-lab.ts']},
      {words: ['verify', './user-incident-lab.ts']},
      {words: ['verify', 'recovery', '--engine', './user-engine.ts']},
      {words: ['verify', './user-engine-lab.ts', '--engine', './user-engine.ts']},
      {words: ['verify', './user-command-lab.ts'], tracksWrites: true},
      {words: ['crash', '--adapter', 'node ./user-adapter.mjs'], tracksWrites: true},
    ]),
  )('%j passes', async ({words, tracksWrites = false}, {skip}) => {
    skip(tracksWrites && !isLinux, ONLY_LINUX)
    const {stdout, code} = await home.run([...words, '--json'])
    expect([code, JSON.parse(stdout).result]).toEqual([0, 'pass'])
  })

  it.for([{file: 'user-test.mjs', tracksWrites: true}, {file: 'user-cluster-test.mjs'}])('$file exits 0', async ({
    file,
    tracksWrites = false,
  }, {skip}) => {
    skip(tracksWrites && !isLinux, ONLY_LINUX)
    const cwd = join(home.dir, `project-of-${file}`)
    mkdirSync(join(cwd, 'node_modules'), {recursive: true})
    symlinkSync(projectRoot, join(cwd, 'node_modules', 'chronik'))
    copyFileSync(join(programs, file), join(cwd, file))
    const done = await execa(process.execPath, [file], {cwd, env: home.env, extendEnv: false, reject: false})
    expect(done.exitCode, done.stderr).toBe(0)
  })
})
