// Runs Vitest as the long tier does, on small files in a temporary folder.
import {existsSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {execa} from 'execa'
import {expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const PROGRAM = `import {runRemaining} from './scripts/testing/resumable.mjs'
  const selection = JSON.parse(process.argv[1])
  console.log(JSON.stringify(await runRemaining(selection, ['--root', selection.dir])))`

/** In the files, `check(name)` records that it has run, and fails if it is among `failing`. */
function project(sources: Record<string, string>) {
  const dir = tempDir()
  const record = join(dir, 'record')
  const config = {globals: true, maxWorkers: 1, setupFiles: [join(projectRoot, 'test/helpers/passed-before.ts')]}
  writeFileSync(join(dir, 'vitest.config.mjs'), `export default ${JSON.stringify({test: config})}`)
  const write = (file: string, source: string) =>
    writeFileSync(
      join(dir, file),
      `import {appendFileSync} from 'node:fs'
      const check = name => () => {
        appendFileSync(${JSON.stringify(record)}, name)
        if (process.env.FAILING.includes(name)) throw new Error(name)
      }
      ${source}`,
    )
  for (const [file, source] of Object.entries(sources)) write(file, source)
  async function run(failing = '', sample = '0') {
    rmSync(record, {force: true})
    const selection = JSON.stringify({files: Object.keys(sources), log: join(dir, 'log'), sample, dir})
    const options = {cwd: projectRoot, env: {FAILING: failing}, lines: true} as const
    const {stdout} = await execa(process.execPath, ['--input-type=module', '-e', PROGRAM, selection], options)
    const {passed, failed, skipped} = JSON.parse(stdout.at(-1) ?? '')
    const ran = existsSync(record) ? [...readFileSync(record, 'utf8')].sort().join('') : ''
    return {ran, passed, failed, skipped: skipped.length}
  }
  return {run, write}
}

it('runs only what has not passed, and every test of a file that has changed', async () => {
  const {run, write} = project({
    'whole.test.mjs': "beforeAll(check('h')); it('a', check('a'))",
    'partly.test.mjs': "describe('s', () => { it('b', check('b')); it('c', check('c')) })",
    'namesakes.test.mjs': "it('same', check('d')); it('same', check('e'))",
    'hook.test.mjs': "it('f', check('f')); afterAll(check('g'))",
  })
  expect(await run('ceg')).toEqual({ran: 'abcdefgh', passed: 4, failed: 3, skipped: 0})
  expect(await run()).toEqual({ran: 'cdefg', passed: 6, failed: 0, skipped: 0})
  expect(await run('abcdefgh')).toEqual({ran: '', passed: 6, failed: 0, skipped: 0})
  write('whole.test.mjs', "it('a', check('a')) // changed")
  expect(await run('a')).toEqual({ran: 'a', passed: 5, failed: 1, skipped: 0})
})

it('runs the cases that a new sample adds, and a test that was skipped', async () => {
  const {run} = project({
    'table.test.mjs': "it('a', check('a')); if (process.env.FAILING) it('b', check('b'))",
    'skips.test.mjs': "it('c', ({skip}) => skip(!process.env.FAILING, 'no Go') ?? check('c')())",
  })
  expect(await run()).toEqual({ran: 'a', passed: 1, failed: 0, skipped: 1})
  expect(await run('b', '1')).toEqual({ran: 'bc', passed: 2, failed: 1, skipped: 0})
})

it('keeps no pass of a run that has failed outside its files', async () => {
  const {run} = project({
    'a.test.mjs': "it('a', async () => { Promise.resolve().then(check('a')); await new Promise(setImmediate) })",
  })
  expect(await run('a')).toMatchObject({ran: 'a', failed: 1})
  expect(await run('a')).toMatchObject({ran: 'a', failed: 1})
})
