// A script refuses while a process uses the directory, and `wal verify` says so first.
import {type ChildProcess, spawn, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {chmodSync, copyFileSync, existsSync, mkdirSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, afterEach, beforeEach, describe, expect, it} from 'vitest'
import {sh} from '../../../src/engines/remedies/commands.ts'
import {Home} from '../../helpers/chronik.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {find, flipText} from './files.ts'
import {printedLines, printedSteps} from './printed.ts'
import {NODE, unpack} from './recorded.ts'
import {give, isRoot, NOBODY, type Session, Stubs} from './shell.ts'

const canUnshare = spawnSync('unshare', ['--mount', '--pid', '--fork', '--mount-proc', 'true']).status === 0
const home = new Home()
afterAll(() => home.remove())

let work: string
let dir: string
let block: string
let script: string
let stubs: Stubs
const children: ChildProcess[] = []

beforeEach(async () => {
  work = tempDir(home.dir)
  dir = join(work, NODE)
  unpack({broker: 'NATS', size: 1}, work)
  for (const one of [home.dir, work]) chmodSync(one, 0o755)
  const blocks = find(dir, /orders.*\.blk$/)
  flipText(blocks, 'orders 3 ')
  block = blocks.at(-1) ?? ''
  script = (await printedSteps(dir))[0].scripts[0]
  stubs = new Stubs(work)
})
afterEach(stopAll)

async function stopAll(): Promise<void> {
  for (const child of children.splice(0)) {
    child.stdin?.end()
    await once(child, 'exit')
  }
}

/** The program prints a line once it is ready, and ends with its input. */
async function start(program: string, ...args: string[]): Promise<number> {
  const child = spawn(program, args, {cwd: work, stdio: ['pipe', 'pipe', 'inherit']})
  children.push(child)
  await once(child.stdout, 'data')
  return child.pid as number
}

const WAIT = 'echo ready; read _'

/** A process with the name and the arguments of a server, which has no file open. */
function idleServer(...args: string[]): Promise<number> {
  copyFileSync('/bin/sh', join(work, 'nats-server'))
  writeFileSync(join(work, 'wait'), WAIT)
  return start(join(work, 'nats-server'), 'wait', ...args)
}

function expectRefusal(session?: Session): string {
  const {code, stderr} = stubs.run(script, session)
  expect([code, existsSync(`${dir}.copy`)]).toEqual([1, false])
  return stderr
}

/** NODE_IS_STOPPED does not override a process that certainly uses the directory. */
async function expectFound(pid: number): Promise<void> {
  expect(expectRefusal()).toContain(` ${pid}`)
  expect((await printedLines(dir))[0]).toContain(`${pid}`)
  await stopAll()
  expect(stubs.run(script)).toMatchObject({code: 0})
}

it('finds a descriptor', async () => {
  await expectFound(await start('sh', '-c', `exec 3< "$0"; ${WAIT}`, block))
})

it('finds a mapping without a descriptor', async () => {
  const program = join(dir, 'mapped')
  copyFileSync('/bin/sh', program)
  await expectFound(await start(program, '-c', WAIT))
})

it('does not mind a shell whose working directory is there', async () => {
  await start('sh', '-c', `cd "$0"; ${WAIT}`, dir)
  expect(stubs.run(script).code).toBe(0)
})

describe('an idle NATS server', () => {
  const config = (text: string): string => {
    writeFileSync(join(work, 'server.conf'), text)
    return 'server.conf'
  }

  it.each<[string, () => string[]]>([
    ['a flag', () => ['-js', '-sd', dir]],
    ['a relative path', () => [`--store_dir=${NODE}/jetstream`]],
    ['its configuration', () => ['-c', config(`# store_dir: /tmp\njetstream {store_dir: "${dir}", max_mem: 1G}`)]],
  ])('is found by %s', async (_, args) => {
    await expectFound(await idleServer(...args()))
  })

  it.each(['%s', '"%s"', "'%s'"])('with another store, written as %s, is no obstacle', async form => {
    const pid = await idleServer('--config', config(`jetstream { store_dir = ${form.replace('%s', work)} }`))
    expect(stubs.run(script, {env: {NODE_IS_STOPPED: undefined}}).stderr).not.toContain(` ${pid}`)
    expect((await printedLines(dir))[0]).not.toContain(`${pid}`)
  })

  it.each(['include ./jetstream.conf', 'jetstream {store_dir: $DIR}'])('with `%s` needs a confirmation', async text => {
    const pid = await idleServer('-c', config(text))
    expect(expectRefusal({env: {NODE_IS_STOPPED: undefined}})).toContain(` ${pid}`)
    expect(stubs.run(script, {env: {NODE_IS_STOPPED: 'yes'}}).code).toBe(0)
  })
})

describe.skipIf(!isRoot)('a process of another user (skipped unless root)', () => {
  beforeEach(() => give(join(dir, '..'), stubs.dir))

  it('is found by its lock', async () => {
    await start('sh', '-c', `exec 3< "$0"; flock 3; ${WAIT}`, block)
    expectRefusal({uid: NOBODY})
    await stopAll()
    expect(stubs.run(script, {uid: NOBODY}).code).toBe(0)
  })

  it('is found by its arguments', async () => {
    const pid = await idleServer('-sd', dir)
    expect(expectRefusal({uid: NOBODY})).toContain(` ${pid}`)
  })
})

describe.skipIf(!canUnshare)('in a container (skipped unless root may make namespaces)', () => {
  it('a broker is found although it has the files under another path', async () => {
    mkdirSync(join(work, 'data'))
    const inside = sh`mount --bind ${dir} data && exec 3< ${block.replace(dir, 'data')} && ${sh`echo ready; read _`}`
    await expectFound(await start('unshare', '--mount', 'sh', '-c', inside.text))
  })

  it('a script finds a broker outside by what it writes', () => {
    stubs.add('sleep', sh`echo message >> ${block}`.text)
    expectRefusal({shell: ['unshare', '--pid', '--fork', '--mount-proc', 'sh']})
    expect(stubs.takeCalls()).toEqual(['sleep 6'])
  })
})
