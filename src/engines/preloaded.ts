import {closeSync, copyFileSync, existsSync, mkdirSync, openSync, readSync, realpathSync} from 'node:fs'
import {basename, join} from 'node:path'
import {ChronikError, EXIT} from '../base/errors.ts'
import {oneLine} from '../base/one-line.ts'
import {packageRoot} from '../base/package-root.ts'
import type {NodeConfig} from '../contracts/node-config.ts'
import {onPath} from '../io/node/on-path.ts'
import {beginLife} from '../io/node/preloaded/journal.ts'
import type {NodeLaunch} from './engine.ts'

const COMPILE_MS = 60_000

/**
 * On a lossy disk, a program that is not chronik's own is started with a library in its process, which keeps what
 * undoing each unsynced change needs (native/journal.h).
 */
export async function keepsUnsynced(node: NodeConfig, launch: NodeLaunch): Promise<NodeLaunch> {
  const [command, ...args] = [...(await withLibrary(node, launch.command)), launch.command, ...launch.args]
  return {...launch, command, args}
}

/** Before each start: the words to put before the program. None on a plain disk. */
export async function withLibrary({unsyncedDir, dataDir}: NodeConfig, program: string): Promise<string[]> {
  if (unsyncedDir === undefined) return []
  mkdirSync(unsyncedDir, {recursive: true, mode: 0o700})
  const side = realpathSync(unsyncedDir)
  beginLife(side)
  const library = await libraryFor(program, side)
  // Set by `env`, so that no shell on the way to the program loads it.
  const variables = {LD_PRELOAD: library, CHRONIK_UNSYNCED_ROOT: realpathSync(dataDir), CHRONIK_UNSYNCED_SIDE: side}
  return ['/usr/bin/env', ...Object.entries(variables).map(([name, value]) => `${name}=${value}`)]
}

const MACHINES: Record<number, string> = {62: 'x64', 183: 'arm64'}

async function libraryFor(command: string, side: string): Promise<string> {
  const {platform, arch} = process
  if (platform !== 'linux') throw none(`there is no library for ${platform}`)
  const program = command.includes('/') ? command : (onPath(command) ?? command)
  const elf = elfOf(program)
  if (elf?.isStatic) throw none(`${program} is a static program, which loads no library`)
  const built = join(packageRoot(), 'native', `unsynced-${elf?.machine ?? arch}.so`)
  const own = join(side, 'library.so')
  if (!existsSync(built)) await compileLibrary(own)
  else if (/[\s:]/.test(built)) copyFileSync(built, own)
  else return built
  // LD_PRELOAD is a list that spaces and colons divide. Nodes are started in the folder in which `side` lies.
  return /[\s:]/.test(own) ? `./${basename(side)}/library.so` : own
}

/** For processors that the package has no library for: by the machine's own compiler. */
export async function compileLibrary(into: string): Promise<void> {
  const {execa} = await import('execa')
  const flags = ['-shared', '-fPIC', '-O2', '-nostdlib', '-fno-stack-protector', '-fvisibility=hidden']
  const sources = ['journal.c', 'calls.c'].map(name => join(packageRoot(), 'native', name))
  const done = await execa('cc', [...flags, '-o', into, ...sources], {reject: false, timeout: COMPILE_MS})
  if (done.exitCode === 0) return
  const why = done.stderr?.split('\n')[0] || done.shortMessage
  throw none(`there is no library for ${process.arch}, and cc could not build one (${oneLine(why ?? '')})`)
}

function none(why: string): ChronikError {
  const message = `Cannot simulate power loss, which needs a preloaded library to track unsynced writes: ${why}.`
  return new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.environment, message, {
    next: 'chronik cluster up --disk plain',
  })
}

/** What an ELF file is for; undefined for a script. A program that loads libraries names who does that (PT_INTERP). */
function elfOf(path: string): {machine: string; isStatic: boolean} | undefined {
  const head = Buffer.alloc(4_096)
  const fd = openSync(path, 'r')
  try {
    readSync(fd, head, 0, head.length, 0)
  } finally {
    closeSync(fd)
  }
  // 64 bits, little-endian.
  if (head.toString('latin1', 0, 6) !== '\x7fELF\x02\x01') return undefined
  const [table, size, count] = [Number(head.readBigUInt64LE(32)), head.readUInt16LE(54), head.readUInt16LE(56)]
  const kinds = Array.from({length: count}, (_, i) => table + i * size)
    .filter(at => at + 4 <= head.length)
    .map(at => head.readUInt32LE(at))
  const machine = head.readUInt16LE(18)
  return {machine: MACHINES[machine] ?? `processor ${machine}`, isStatic: !kinds.includes(3)}
}
