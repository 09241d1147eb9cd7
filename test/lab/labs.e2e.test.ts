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
  it.each(['', '../evil', 'x'.repeat(64)])('the name %j is refused, and nothing is written', async name => {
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
      `import {lab} from 'chronik/lab'\nexport default lab({name: 'x', cluster: {nodes: 1}}, async ({check}) => { check.that('three are up', false) })\n`,
    )
    const done = await home.run(['verify', './x.ts', '--out', 'out'], {cwd})
    expect(done.code).toBe(1)
    expect(done.stdout).toMatch(/^FAIL {2}1\.1 {2}three are up\W+false\b.*true$/m)
    for (const end of ['json', 'md', 'html', 'xml'])
      expect(existsSync(join(cwd, 'out', `report.${end}`)), end).toBe(true)
    expect(await home.run(['finding', 'save', 'out', '1.1'], {cwd})).toMatchObject({code: 0})
    expect(await home.run(['verify', 'crash-tests'], {cwd})).toMatchObject({code: 1})
  })
})
