import {execFileSync} from 'node:child_process'
import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {sampled} from '../helpers/sized.ts'
import {folder, home} from './labs.setup.ts'

describe('lab new', () => {
  it('its starter runs and passes; nothing that is there is overwritten', async () => {
    const cwd = folder('starter')
    const made = await home.run(['lab', 'new', 'lost-follower'], {cwd})
    expect(made.stdout).toBe('lost-follower.ts\ntsconfig.json\n')
    const again = await home.run(['lab', 'new', 'lost-follower'], {cwd})
    expect(again.code).toBe(2)
    writeFileSync(join(cwd, 'tsconfig.json'), '{}')
    const second = await home.run(['lab', 'new', 'other'], {cwd})
    expect([second.code, readFileSync(join(cwd, 'tsconfig.json'), 'utf8')]).toEqual([0, '{}'])
    const done = await home.run(['verify', './lost-follower.ts', '--json'], {cwd})
    expect(done.code, done.stdout + done.stderr).toBe(0)
    expect(JSON.parse(done.stdout).steps[0]).toMatchObject({result: 'pass', checks: {length: 2}})
  })

  it('its starter also runs as .mjs, in a folder where chronik is not installed', async () => {
    const cwd = folder('module')
    await home.run(['lab', 'new', 'plain'], {cwd})
    writeFileSync(join(cwd, 'plain.mjs'), readFileSync(join(cwd, 'plain.ts')))
    const done = await home.run(['verify', './plain.mjs'], {cwd})
    expect(done.code, done.stderr).toBe(0)
  })

  it('with the line that its comment names it fails', {timeout: 240_000}, async () => {
    const cwd = folder('no-majority')
    const path = join(cwd, 'no-majority.ts')
    await home.run(['lab', 'new', 'no-majority'], {cwd})
    const text = readFileSync(path, 'utf8')
    writeFileSync(
      path,
      text
        .replace('  await follower.pause()\n', line => `${line}  await leader.pause()\n`)
        .replace('acknowledged(50, {withinMs: 10_000})', 'acknowledged(50, {withinMs: 2_000})'),
    )
    const done = await home.run(['verify', './no-majority.ts', '--json'], {cwd})
    const [failed] = verdictsOf(JSON.parse(done.stdout)).filter(({result}) => result === 'fail')
    expect([done.code, failed], done.stderr).toMatchObject([1, {number: expect.stringMatching(/^1\./), expected: '50'}])
  })
})

it('a run that fails when nobody reads what is printed any more (| head): the run goes to its end, and has its result', () => {
  const cwd = folder('unread')
  writeFileSync(
    join(cwd, 'x.ts'),
    `import {lab} from 'chronik/lab'\nexport default lab('x', async ({check, step}) => {\n  for (const n of ['one', 'two']) await step(n, () => check.that(n, false))\n})\n`,
  )
  const run = `chronik verify ./x.ts --out out | head -1; echo "code \${PIPESTATUS[0]}"`
  const text = execFileSync('bash', ['-c', run], {cwd, env: home.env, encoding: 'utf8'})
  expect(text).toMatch(/^x .*\ncode 1\n$/)
  const {steps} = JSON.parse(readFileSync(join(cwd, 'out', 'report.json'), 'utf8'))
  expect(steps).toHaveLength(2)
})

describe('labs that misbehave', () => {
  const head = `import {writeSync} from 'node:fs'\nimport {lab} from 'chronik/lab'\n`
  const endedBy = (code: string) => ({error: {code}})
  const unknownAt = (field: string, line: string) => ({
    first: {result: 'unknown', [field]: expect.stringContaining(line)},
  })

  it.each(
    sampled<[what: string, code: string, found: object]>([
      [
        'throws while it is loaded',
        `${head}throw new Error('oh no')\n`,
        {error: {message: expect.stringContaining('oh no')}},
      ],
      [
        'ends its process',
        `${head}export default lab('x', async ({check}) => { check.that('a', true, {expected: '', seen: ''}); process.exit(0) })\n`,
        endedBy('CHRONIK_HOST_DIED'),
      ],
      [
        'throws where nobody waits',
        `${head}export default lab('x', () => new Promise(() => setTimeout(() => { throw new Error('late') }, 10)))\n`,
        endedBy('CHRONIK_HOST_DIED'),
      ],
      [
        'writes rubbish where verdicts are told',
        `${head}export default lab('x', async () => { writeSync(3, 'rubbish\\n'); await new Promise(() => undefined) })\n`,
        endedBy('CHRONIK_LAB_WILD'),
      ],
      ['never yields', `${head}export default lab('x', async () => { for (;;); })\n`, endedBy('CHRONIK_LAB_LATE')],
      [
        'never loads',
        `${head}await new Promise(r => setTimeout(r, 1e9))\nexport default lab('x', async () => undefined)\n`,
        endedBy('CHRONIK_LAB_LATE'),
      ],
      [
        'floods its output',
        `${head}export default lab('x', async () => { const line = 'x'.repeat(1 << 20); for (;;) console.log(line) })\n`,
        endedBy('CHRONIK_LAB_WILD'),
      ],
      [
        'makes checks without end',
        `${head}export default lab('x', async ({check}) => { for (;;) { check.that('a', true, {expected: 'a', seen: 'a'}); await null } })\n`,
        {error: {message: expect.stringContaining('10000')}},
      ],
      [
        'forgets to await what it compares',
        `${head}const answer = async (n: number) => n\nexport default lab('x', async ({check}) => {\n  check.equal('1 is 2', answer(1), answer(2))\n})\n`,
        unknownAt('because', 'forgets-to-await-what-it-compares.mts:5'),
      ],
      [
        'hands over what is no text',
        `${head}export default lab('x', async ({note}) => {\n  note(5 as any)\n})\n`,
        unknownAt('seen', 'hands-over-what-is-no-text.mts:4'),
      ],
    ]),
  )('one that %s: unknown, never passed, its cluster gone', async (what, code, found) => {
    const file = join(folder('bad'), `${what.replaceAll(' ', '-')}.mts`)
    writeFileSync(file, code)
    const done = await home.run(['verify', file, '--json', ...(what.startsWith('never') ? ['--timeout', '3s'] : [])])
    const report: Report = JSON.parse(done.stdout)
    expect({error: report.error, first: verdictsOf(report)[0]}, done.stderr).toMatchObject(found)
    expect([done.code, report.result]).toEqual([3, 'unknown'])
  })
})
