import {writeFileSync} from 'node:fs'
import {delimiter, join} from 'node:path'
import {execa} from 'execa'
import {beforeEach, describe, expect, it} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'
import {tempDir} from '../helpers/temp-dir.ts'

let dir: string
beforeEach(() => {
  dir = tempDir()
})

describe('.ci/run', () => {
  const PASS = 'echo "2 passed, 0 failed"'

  it.each([
    ['adds up its stages', PASS, 'true', 0, '6 passed, 0 failed'],
    ['fails with a test', 'echo "1 passed, 2 failed"; false', 'true', 1, '5 passed, 2 failed'],
    ['fails when a stage exits with an error', `${PASS}; false`, 'true', 1, '6 passed, 1 failed'],
    ['fails when a stage prints no totals', 'true', 'true', 1, '4 passed, 1 failed'],
    ['fails when Kafka cannot be installed', PASS, '[ "$4" != kafka ]', 1, '6 passed, 1 failed'],
    ['fails when NATS cannot be built', PASS, '[ "$4" != nats ]', 1, '6 passed, 1 failed'],
    ['fails when etcd cannot be built', PASS, '[ "$4" != etcd ]', 1, '6 passed, 1 failed'],
  ])('%s', async (_, npmTest, install, code, totals) => {
    const npm = `if [ "$1" = test ]; then ${npmTest}; else ${PASS}; fi`
    const tools = {npm, node: install, java: '', mvn: '', go: '', chromium: ''}
    for (const [name, body] of Object.entries(tools))
      writeFileSync(join(dir, name), `#!/bin/sh\n${body}\n`, {mode: 0o755})
    const env = {PATH: `${dir}${delimiter}${process.env.PATH}`, BASH_ENV: ''}
    const {exitCode, stdout} = await execa(join(projectRoot, '.ci/run'), {
      env,
      reject: false,
      lines: true,
      stdin: 'ignore',
    })
    expect([exitCode, stdout.at(-1)]).toEqual([code, totals])
  })
})

describe('the test runner', () => {
  async function run(...files: string[]): Promise<string> {
    for (const [n, text] of files.entries()) writeFileSync(join(dir, `${n}.test.mjs`), text)
    const program = `import {runVitest} from './scripts/testing/vitest.mjs'
      console.log(JSON.stringify(await runVitest(['--globals', '--root', process.argv[1]])))`
    return (await execa(process.execPath, ['--input-type=module', '-e', program, dir], {cwd: projectRoot})).stdout
  }

  it('counts failed tests, and files that do not load', async () => {
    const output = await run("it('a', () => {}); it('b', () => expect(1).toBe(2))", 'throw new Error()')
    expect(output).toContain('{"passed":1,"failed":2,"skipped":[],')
  })

  it('lists skipped tests with their reason, and does not pass on those alone', async () => {
    const output = await run("it('a', ({skip}) => skip('no Java')); it.skip('b (skipped: no Go)', () => {})")
    expect(output).toContain('Skipped 1: no Java\n  0.test.mjs: a\nSkipped 1: no Go\n')
    expect(output).toContain('{"passed":0,"failed":1,"skipped":["no Java","no Go"],')
  })
})
