import {readdirSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it, vi} from 'vitest'
import {crashCommand} from '../../../src/library/lab.ts'
import {outcome} from '../../helpers/chronik.ts'
import {COMMAND, flagsOf, newHome} from './crash-command.setup.ts'
import {canTrace} from './subjects/programs/search.ts'

describe.runIf(canTrace)('verify crash-points --run', () => {
  it('gets the environment, and keeps secrets out of the run folder', async () => {
    const {home} = newHome()
    const check = 'echo "$API_TOKEN"; [ -n "$API_TOKEN" ] && PASSWORD=hunter22 test -s f'
    const env = {...home.env, API_TOKEN: 'from_the_environment'}
    const {result, dir} = await crashCommand({...COMMAND, check, cwd: home.dir, env, failFast: true})
    const files = readdirSync(dir, {recursive: true, withFileTypes: true}).filter(one => one.isFile())
    const texts = files.map(one => readFileSync(join(one.parentPath, one.name), 'utf8'))
    expect([result, texts.filter(text => /hunter22|from\\?_the/.test(text))]).toEqual(['fail', []])
  })

  it('stops its commands and removes their directory when it is interrupted', async () => {
    const {home} = newHome()
    const where = join(home.dir, 'where')
    const child = home.start(['verify', 'crash-points', '--run', `pwd > ${where}; sleep 600`, '--check', 'true'])
    const work = await vi.waitFor(() => /^(.+)\n/.exec(readFileSync(where, 'utf8'))![1], 60_000)
    child.kill('SIGINT')
    expect((await outcome(child)).code).toBe(130)
    expect(() => readdirSync(work)).toThrow(expect.objectContaining({code: 'ENOENT'}))
  })

  it.each([
    ['crash-points', '--run', 'true'],
    ['crash-points', ...flagsOf(COMMAND), '--engine', 'etcd'],
    ['all', ...flagsOf(COMMAND)],
  ])('refuses %s %s …', async (...args) => {
    expect((await newHome().verify(args)).code).toBe(2)
  })
})
