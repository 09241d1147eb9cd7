import {readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {crashCommand} from '../../../src/library/lab.ts'
import {outcome, projectRoot} from '../../helpers/chronik.ts'
import {sampled} from '../../helpers/sized.ts'
import {reportSchema} from '../../report/report-schema.ts'
import {COMMAND, flagsOf, newHome} from './crash-command.setup.ts'
import {canTrace} from './subjects/programs/search.ts'

describe.runIf(canTrace)('verify crash-points --run', () => {
  it('writes a lab that runs in another checkout, names its variables, and passes after the fix', async () => {
    const {home, save} = newHome()
    save('echo $TEXT > f')
    const options = {...COMMAND, cwd: home.dir, env: {...home.env, TEXT: 'new'}, failFast: true}
    const {result, findings, dir} = await crashCommand(options)
    expect([result, findings.map(({cause}) => cause)]).toEqual(['fail', ['rewritten-in-place']])
    const {cluster} = reportSchema.parse(JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8')))
    expect(cluster?.command).toEqual({...COMMAND, run: join(home.dir, 'save.sh')})
    const lab = join(dir, `${findings[0].dir}.ts`)
    expect(readFileSync(lab, 'utf8')).not.toContain(home.dir)
    const other = newHome()
    const codeWith = async (env: object) =>
      (await outcome(other.home.start(['verify', lab], {cwd: other.home.dir, env: {...other.home.env, ...env}}))).code
    expect([await codeWith({}), await codeWith({TEXT: 'new'})]).toEqual([2, 1])
    other.save('echo new > t && sync t && mv t f')
    expect(await codeWith({TEXT: 'new'})).toBe(0)
  })

  it('gives a lab only one worker with --jobs 1, so that its commands never run in parallel', async () => {
    const {home, save, verify} = newHome()
    save('for k in 1 2 3; do echo $k > t && sync t && mv t f && sync . || exit; done')
    // Each check holds a lock outside of its directory for a while, and records whether that was free.
    const [lock, record] = [join(home.dir, 'lock'), join(home.dir, 'record')]
    const check = `if mkdir '${lock}'; then sleep 0.1; rmdir '${lock}'; echo free; else echo held; fi >> '${record}'`
    const command = {...COMMAND, check: `${check}; test -s f`}
    const source = [
      "import {lab} from 'chronik/lab'",
      `export default lab({name: 'one', proves: 'It recovers.', command: ${JSON.stringify(command)}},`,
      "  ({crashStates, step}) => step('crashes', () => crashStates.check({file: 'f'})))",
    ]
    writeFileSync(join(home.dir, 'one.ts'), source.join('\n'))
    expect(await verify(['./one.ts', '--jobs', '1'])).toMatchObject({code: 0})
    expect(new Set(readFileSync(record, 'utf8').trim().split('\n'))).toEqual(new Set(['free']))
  })

  it('accepts the findings of a file once they have reasons, also those of an earlier run', async () => {
    const {home} = newHome()
    const crash = async (...args: string[]) =>
      (await outcome(home.start(['crash', ...flagsOf(COMMAND), '--jobs', '1', ...args], {cwd: home.dir}))).code
    const file = join(home.dir, 'accepted.json')
    expect(await crash('--write-accepted', 'accepted.json', '--out', 'first')).toBe(1)
    writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"reason": ""', '"reason": "known"'))
    expect(await crash('--accepted', 'accepted.json', '--fail-fast', '--continue', 'first', '--out', 'second')).toBe(0)
    const read = (name: string) => readFileSync(join(home.dir, 'second', name), 'utf8')
    expect(reportSchema.parse(JSON.parse(read('report.json')))).toMatchObject({result: 'pass', open: []})
    expect(read('report.xml')).toContain('<skipped message="ACCEPTED: known"/>')
    const called = await crashCommand({...COMMAND, accepted: 'accepted.json', cwd: home.dir, env: home.env})
    expect(called).toMatchObject({result: 'pass', exitCode: 0, problems: []})
  })

  it('adds the findings of shards to a file of accepted findings, and accepts them in the next merge', async () => {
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

  it('has a problem if its time ends first', async () => {
    const {home} = newHome()
    // Each check takes a third of the time, and more than three are required.
    const slow = {run: 'echo a > f; echo b > g', check: 'sleep 1', forMs: 3_000, jobs: 1}
    const ended = await crashCommand({...slow, cwd: home.dir, env: home.env})
    expect(ended).toMatchObject({result: 'unknown', exitCode: 3, problems: [expect.any(String)]})
    expect(ended.open).toContainEqual(expect.objectContaining({kind: 'state', reason: 'out of time'}))
  })

  it('has no problem with `allowPartial`', async () => {
    const {home} = newHome()
    const slow = {run: 'for n in $(seq 99); do echo $n >> f; done', check: 'sleep 0.2', forMs: 15_000, jobs: 1}
    const ended = await crashCommand({...slow, allowPartial: true, cwd: home.dir, env: home.env})
    expect(ended).toMatchObject({result: 'unknown', partial: true, exitCode: 0, problems: []})
  })

  it.each(
    sampled<[string, number]>([
      ['git', 1],
      ['sqlite', 0],
    ]),
  )('runs the example %s', async (name, code) => {
    const example = join(projectRoot, 'examples', 'commands', `${name}.ts`)
    expect((await newHome().verify([example, '--fail-fast', '--for', '30s', '--allow-partial'])).code).toBe(code)
  })
})
