import {copyFileSync, existsSync, mkdirSync} from 'node:fs'
import {basename, join} from 'node:path'
import {executable} from '../../base/io/node/on-path.ts'
import {oneLine} from '../../base/one-line.ts'
import {packageRoot} from '../../base/package-root.ts'
import {cannotTrack} from './mechanism.ts'
import type {Program} from './program.ts'

/** The build takes some seconds of CPU time, and minutes on a busy machine. */
const COMPILE_MS = 10 * 60_000
export const LIBRARY_SOURCES = [
  'files.c',
  'watched.c',
  'journal.c',
  'slots.c',
  'images.c',
  'dropped.c',
  'names.c',
  'syncs.c',
  'changes.c',
  'closes.c',
  'copy.c',
  'holes.c',
  'outside.c',
  'rings.c',
  'mappings.c',
  'pages.c',
  'paths.c',
  'attributes.c',
  'aio.c',
  'control.c',
  'trace.c',
  'faults.c',
  'write-flags.c',
  'calls.c',
  'routes.c',
  'modules.c',
  'eh-frame.c',
  'code-map.c',
  'unwind.c',
  'stacks.c',
  'own-stack.c',
  'jvm.c',
  'preload.c',
]

export function builtLibrary({arch}: Program): string | undefined {
  const path = join(packageRoot(), 'native', `unsynced-${arch}.so`)
  return existsSync(path) ? path : undefined
}

/** The entry for LD_PRELOAD. */
export async function libraryFor(program: Program, side: string): Promise<string> {
  const built = builtLibrary(program)
  if (built && !/[\s:]/.test(built)) return built
  const own = join(side, 'library.so')
  mkdirSync(side, {recursive: true, mode: 0o700})
  if (built) copyFileSync(built, own)
  else await compileLibrary(own)
  // Spaces and colons separate the entries of LD_PRELOAD. A node's working directory is the parent of `side`.
  return /[\s:]/.test(own) ? `./${basename(side)}/library.so` : own
}

/** For architectures without a prebuilt library; uses the machine's C compiler. */
export async function compileLibrary(into: string): Promise<void> {
  const {execa} = await import('execa')
  const flags = ['-shared', '-fPIC', '-O2', '-nostdlib', '-fno-stack-protector', '-fvisibility=hidden']
  const sources = LIBRARY_SOURCES.map(name => join(packageRoot(), 'native', name))
  const done = await execa(executable('cc'), [...flags, '-o', into, ...sources], {reject: false, timeout: COMPILE_MS})
  if (done.exitCode === 0) return
  const why = done.stderr?.split('\n')[0] || done.shortMessage
  throw cannotTrack(`there is no library for ${process.arch}, and cc could not build one (${oneLine(why ?? '')})`)
}
