import {type ChildProcess, spawn} from 'node:child_process'
import {once} from 'node:events'
import {chmodSync, copyFileSync, existsSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, afterEach, beforeEach, expect} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {skipUnlessLinux} from '../../helpers/linux.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {find, flipText} from './files.ts'
import {printedLines, printedSteps} from './printed.ts'
import {NODE, unpack} from './recorded.ts'
import {SCRIPTS_NEED_LINUX, type Session, Stubs} from './shell.ts'

const home = new Home()
afterAll(() => home.remove())

export let work: string
export let dir: string
export let block: string
export let script: string
export let stubs: Stubs
const children: ChildProcess[] = []

skipUnlessLinux(SCRIPTS_NEED_LINUX)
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

export async function stopAll(): Promise<void> {
  for (const child of children.splice(0)) {
    child.stdin?.end()
    await once(child, 'exit')
  }
}

/** The program prints a line once it is ready, and ends with its input. */
export async function start(program: string, ...args: string[]): Promise<number> {
  const child = spawn(program, args, {cwd: work, stdio: ['pipe', 'pipe', 'inherit']})
  children.push(child)
  await once(child.stdout, 'data')
  return child.pid as number
}

export const WAIT = 'echo ready; read _'

/** A process with the name and the arguments of a server, which has no file open. */
export function idleServer(...args: string[]): Promise<number> {
  copyFileSync('/bin/sh', join(work, 'nats-server'))
  writeFileSync(join(work, 'wait'), WAIT)
  return start(join(work, 'nats-server'), 'wait', ...args)
}

export function expectRefusal(session?: Session): string {
  const {code, stderr} = stubs.run(script, session)
  expect([code, existsSync(`${dir}.copy`)]).toEqual([1, false])
  return stderr
}

/** NODE_IS_STOPPED does not override a process that certainly uses the directory. */
export async function expectFound(pid: number): Promise<void> {
  expect(expectRefusal()).toContain(` ${pid}`)
  expect((await printedLines(dir))[0]).toContain(`${pid}`)
  await stopAll()
  expect(stubs.run(script)).toMatchObject({code: 0})
}
