import {existsSync, readdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {execa} from 'execa'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {EXIT} from '../../src/base/errors.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'
import {sized} from '../helpers/sized.ts'
import {tempDir} from '../helpers/temp-dir.ts'

const home = new Home()
const RAFT_FILE = join(home.dir, 'raft.txt')
const read = (path: string): string => readFileSync(join(projectRoot, path), 'utf8')
const filesBelow = (folder: string, name: RegExp): string[] =>
  readdirSync(join(projectRoot, folder), {recursive: true, encoding: 'utf8'})
    .filter(path => name.test(path))
    .map(path => join(folder, path))

/** `.ci/run` runs these in full. */
const IN_CI = ['test', 'test:e2e', 'test:brokers', 'build', 'lint', 'types']
/** The cheapest call that loads each other script. Node.js exits 1 for a module that it cannot load. */
const STARTS: Array<[script: string, args: string[], exitCode: number]> = [
  ['bench', ['no-such-benchmark'], EXIT.usage],
  ['binaries', ['no-such-folder'], EXIT.usage],
  ['docs', [join(home.dir, 'pages')], EXIT.ok],
  ['docs:pictures', [], EXIT.environment],
  ['test:long', ['--list'], EXIT.ok],
  ['test:record', ['--list'], EXIT.ok],
  ['test:snapshots', ['--help'], EXIT.ok],
  ['mutants', ['--mutants', '0'], EXIT.usage],
  ['raft:conformance', [RAFT_FILE], EXIT.ok],
  ['wal:conformance', [dirname(filesBelow('test/fixtures/wal-images', /expected\.json$/)[0])], EXIT.ok],
]

beforeAll(() => writeFileSync(RAFT_FILE, 'log-level none\n----\nok\n'))
afterAll(() => home.remove())

const quickStarts = STARTS.filter(([script]) => ['bench', 'test:long'].includes(script))
for (const [script, args, exitCode] of sized({ci: quickStarts, long: STARTS}))
  it(`npm run ${script} starts`, async () => {
    const env = {
      ...home.env,
      PATH: process.env.PATH,
      CHROMIUM: join(home.dir, 'absent'),
      npm_config_update_notifier: 'false',
    }
    const done = await execa('npm', ['run', '-s', script, '--', ...args], {
      cwd: projectRoot,
      env,
      all: true,
      reject: false,
    })
    expect(done.exitCode, done.all).toBe(exitCode)
  })

it('npm start refuses an unknown flag, and removes its temporary folder', async () => {
  const temporary = tempDir(home.dir)
  const env = {...home.env, PATH: process.env.PATH, TMPDIR: temporary, npm_config_update_notifier: 'false'}
  const done = await execa('npm', ['start', '-s', '--', '--no-such-flag'], {cwd: projectRoot, env, reject: false})
  expect(done.exitCode, done.stderr).toBe(EXIT.usage)
  expect(readdirSync(temporary).filter(name => name.startsWith('chronik-start-'))).toEqual([])
})

it('every script that the manual names is started', () => {
  const manual = ['README.md', ...filesBelow('docs', /\.md$/)].map(read).join('\n')
  const started = [...IN_CI, 'start', ...STARTS.map(([script]) => script)]
  expect(
    [...manual.matchAll(/npm run ([a-z][\w:]*)/g)].map(([, name]) => name).filter(name => !started.includes(name)),
  ).toEqual([])
})

it('every benchmark loads', async () => {
  const imports = filesBelow('scripts/bench', /^bench-/).map(path => `import './${path}'`)
  await expect(
    execa(process.execPath, ['--input-type=module', '-e', imports.join('\n')], {cwd: projectRoot}),
  ).resolves.toMatchObject({exitCode: 0})
})

it('every source path in a script exists', () => {
  const calls = filesBelow('scripts', /\.(mjs|ts)$/).flatMap(path => [
    ...read(path).matchAll(/join\(root, '((?:src|test|scripts|bin)[^()]*)'\)/g),
  ])
  const paths = calls.map(([, words]) => words.replaceAll("', '", '/'))
  expect(paths.length).toBeGreaterThan(0)
  expect(paths.filter(path => !existsSync(join(projectRoot, path)))).toEqual([])
})
