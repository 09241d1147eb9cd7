import {execFileSync} from 'node:child_process'
import {existsSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {folder, home} from './labs.setup.ts'

const tsc = (cwd: string): string => {
  try {
    return execFileSync(process.execPath, [join(projectRoot, 'node_modules/typescript-native/bin/tsc'), '-p', '.'], {
      cwd,
      encoding: 'utf8',
    })
  } catch (error) {
    return String((error as {stdout?: string}).stdout)
  }
}

describe('docs/labs.md', () => {
  const text = readFileSync(join(projectRoot, 'docs', 'labs.md'), 'utf8')
  const files = [...text.matchAll(/^```ts (\S+)\n(.*?)^```$/gms)].map(([, name, code]) => ({name, code}))

  it('its labs are typed as tsc in the folder of their author wants it', async () => {
    const cwd = folder('typed')
    expect((await home.run(['lab', 'new', 'starter'], {cwd})).code).toBe(0)
    for (const {name, code} of files) writeFileSync(join(cwd, name), code)
    expect(tsc(cwd)).toBe('')
    // The types are really there: a lab that asks for what does not exist is refused.
    writeFileSync(
      join(cwd, 'wrong.ts'),
      `import {lab} from 'chronik/lab'\nexport default lab('x', async ({cluster}) => { await cluster.explode() })\n`,
    )
    expect(tsc(cwd)).toMatch(/'explode' does not exist/)
  })
})

describe('lab new', () => {
  it.each([
    '',
    '../evil',
    'A',
    '-x',
    'a/b',
    'x'.repeat(64),
  ])('the name %j is refused, and nothing is written', async name => {
    const cwd = folder('names')
    const done = await home.run(['lab', 'new', '--', name], {cwd})
    expect(done.code).toBe(2)
    expect(existsSync(join(cwd, 'tsconfig.json'))).toBe(false)
  })
})

describe('a check of a lab that fails', () => {
  it('without any words for it: the run fails, and has all its reports', async () => {
    const cwd = folder('wordless')
    writeFileSync(
      join(cwd, 'x.ts'),
      `import {lab} from 'chronik/lab'\nexport default lab('x', async ({check}) => { check.that('three are up', false) })\n`,
    )
    const done = await home.run(['verify', './x.ts', '--out', 'out'], {cwd})
    expect([done.code, done.stdout]).toEqual([
      1,
      expect.stringMatching(/^FAIL {2}1\.1 {2}three are up +false, expected true$/m),
    ])
    for (const end of ['json', 'md', 'html', 'xml'])
      expect(existsSync(join(cwd, 'out', `report.${end}`)), end).toBe(true)
  })

  it('when nobody reads what is printed any more (| head): the run goes to its end, and has its result', () => {
    const cwd = folder('unread')
    writeFileSync(
      join(cwd, 'x.ts'),
      `import {lab} from 'chronik/lab'\nexport default lab('x', async ({check, step}) => {\n  for (const n of ['one', 'two']) await step(n, () => check.that(n, false))\n})\n`,
    )
    const run = `chronik verify ./x.ts --out out | head -1; echo "code \${PIPESTATUS[0]}"`
    const text = execFileSync('bash', ['-c', run], {cwd, env: home.env, encoding: 'utf8'})
    expect(text).toMatch(/^x on a temporary cluster.*\ncode 1\n$/)
    const {steps} = JSON.parse(readFileSync(join(cwd, 'out', 'report.json'), 'utf8'))
    expect(steps).toHaveLength(2)
  })
})

describe('labs that misbehave', () => {
  const head = `import {writeSync} from 'node:fs'\nimport {lab} from 'chronik/lab'\n`
  it.each<[string, string, RegExp]>([
    ['throws while it is loaded', `${head}throw new Error('oh no')\n`, /oh no/],
    [
      'ends its process',
      `${head}export default lab('x', async ({check}) => { check.that('a', true, {expected: '', seen: ''}); process.exit(0) })\n`,
      /ended without a verdict \(exit 0\)/,
    ],
    [
      'throws where nobody waits',
      `${head}export default lab('x', () => new Promise(() => setTimeout(() => { throw new Error('late') }, 10)))\n`,
      /ended without a verdict/,
    ],
    [
      'writes rubbish where verdicts are told',
      `${head}export default lab('x', async () => { writeSync(3, 'rubbish\\n'); await new Promise(() => undefined) })\n`,
      /invalid data to the result channel/,
    ],
    ['never yields', `${head}export default lab('x', async () => { for (;;); })\n`, /timed out after \d+ s/],
    [
      'never loads',
      `${head}await new Promise(r => setTimeout(r, 1e9))\nexport default lab('x', async () => undefined)\n`,
      /timed out after \d+ s/,
    ],
    [
      'floods its output',
      `${head}export default lab('x', async () => { const line = 'x'.repeat(1 << 20); for (;;) console.log(line) })\n`,
      /printed more than/,
    ],
    [
      'makes checks without end',
      `${head}export default lab('x', async ({check}) => { for (;;) { check.that('a', true, {expected: 'a', seen: 'a'}); await null } })\n`,
      /more than 10000 checks/,
    ],
    [
      'forgets to await what it compares',
      `${head}const answer = async (n: number) => n\nexport default lab('x', async ({check}) => {\n  check.equal('1 is 2', answer(1), answer(2))\n})\n`,
      /was given a promise: await it \(forgets-to-await-what-it-compares\.mts:5\)/,
    ],
    [
      'hands over what is no text',
      `${head}export default lab('x', async ({note}) => {\n  note(5 as any)\n})\n`,
      /note \(hands-over-what-is-no-text\.mts:4\): text must be a string, got 5/,
    ],
  ])('one that %s: unknown, never passed, its cluster gone', async (what, code, message) => {
    const file = join(folder('bad'), `${what.replaceAll(' ', '-')}.mts`)
    writeFileSync(file, code)
    const done = await home.run(['verify', file, ...(what.startsWith('never') ? ['--timeout', '3s'] : [])])
    expect(`${done.stdout}${done.stderr}`).toMatch(message)
    expect(done.code).toBe(3)
  })
})
