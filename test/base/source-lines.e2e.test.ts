import {readFileSync, writeFileSync} from 'node:fs'
import {tmpdir} from 'node:os'
import {join} from 'node:path'
import {pathToFileURL} from 'node:url'
import {execa} from 'execa'
import {expect, it} from 'vitest'
import {packageRoot, programPath} from '../../src/base/package-root.ts'
import {withSourceLines} from '../../src/base/source-lines.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const dir = tempDir(tmpdir(), 'chronik maps (ü) ')

/** The source text from the position of the first TypeScript frame to the end of its line. */
function sourceAtFirstFrame(trace: string): string {
  const [, file, line, column] = /^ +at [^/\n]*(\/.*\.ts):(\d+):(\d+)/m.exec(trace) ?? []
  expect(file, trace).toBeDefined()
  return readFileSync(file, 'utf8')
    .split('\n')
    [Number(line) - 1].slice(Number(column) - 1)
}

it.each(['node', 'supervisor', 'suite-host'])('a crash of the built %s names the source line', async name => {
  const notJson = join(dir, 'config')
  writeFileSync(notJson, '{')
  const {all, failed} = await execa(process.execPath, [programPath(name), notJson], {
    input: '{\n',
    all: true,
    reject: false,
  })
  expect(failed).toBe(true)
  expect(sourceAtFirstFrame(all)).toMatch(/^parse\(/)
})

it('the crash file of a command names the source line', async () => {
  const breakOutput =
    '--import=data:text/javascript,process.stdout.write = () => { delete process.stdout.write; throw new Error() }'
  await execa(process.execPath, [breakOutput, join(packageRoot(), 'bin/run.js'), 'help'], {
    env: {XDG_STATE_HOME: dir},
    reject: false,
  })
  const trace = readFileSync(join(dir, 'chronik/runs/crash.txt'), 'utf8')
  expect(sourceAtFirstFrame(trace.slice(trace.indexOf('\nError')))).toMatch(/^write\(/)
})

it('paths and URLs are mapped, and frames without a usable map stay as they are', () => {
  writeFileSync(join(dir, 'a.mjs.map'), JSON.stringify({version: 3, sources: ['a.ts'], names: [], mappings: 'AAEA'}))
  writeFileSync(join(dir, 'damaged.mjs.map'), '{')
  const others = `\n  at ${dir}/damaged.mjs:1:1\n  at ${dir}/missing.mjs:1:1`
  expect(withSourceLines(`  at f (${pathToFileURL(dir)}/a.mjs:1:1)\n  at async ${dir}/a.mjs:1:1${others}`)).toBe(
    `  at f (${dir}/a.ts:3:1)\n  at async ${dir}/a.ts:3:1${others}`,
  )
})
