import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {crashCommand} from '../../../src/library/lab.ts'
import {outcome, projectRoot} from '../../helpers/chronik.ts'
import {COMMAND, flagsOf, newHome} from './crash-command.setup.ts'
import {canTrace} from './subjects/programs/search.ts'

describe.runIf(canTrace)('verify crash-points --run', () => {
  it('adds the findings of shards to that file, and accepts them in the next merge', async () => {
    const {home, verify} = newHome()
    const file = join(home.dir, 'accepted.json')
    const shards = async (...args: string[]) => {
      for (const n of '12')
        await verify(['crash-points', ...flagsOf(COMMAND), '--shard', `${n}/2`, '--out', n, ...args])
    }
    const merge = async (...args: string[]) =>
      (await outcome(home.start(['report', 'merge', '1', '2', '--out', 'all', ...args], {cwd: home.dir}))).code
    await shards('--fail-fast')
    expect([await merge('--write-accepted', file), readdirSync(home.dir).includes('all')]).toEqual([2, false])
    writeFileSync(file, '{"schema": 1, "findings": []}')
    await shards('--accepted', file)
    expect(await merge('--write-accepted', file)).toBe(1)
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"reason": ""', '"reason": "known"'))
    await shards('--accepted', file)
    expect(await merge()).toBe(0)
  })

  it('has none with `allowPartial`', async () => {
    const {home} = newHome()
    const slow = {run: 'for n in $(seq 99); do echo $n >> f; done', check: 'sleep 0.2', forMs: 15_000, jobs: 1}
    const ended = await crashCommand({...slow, allowPartial: true, cwd: home.dir, env: home.env})
    expect(ended).toMatchObject({result: 'unknown', partial: true, exitCode: 0, problems: []})
  })

  it.each([
    ['git', 1],
    ['sqlite', 0],
  ])('runs the example %s', async (name, code) => {
    const example = join(projectRoot, 'examples', 'commands', `${name}.ts`)
    expect((await newHome().verify([example, '--fail-fast', '--for', '30s', '--allow-partial'])).code).toBe(code)
  })
})
