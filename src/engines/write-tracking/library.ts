import {copyFileSync, existsSync} from 'node:fs'
import {basename, join} from 'node:path'
import {oneLine} from '../../base/one-line.ts'
import {packageRoot} from '../../base/package-root.ts'
import {cannotTrack} from './mechanism.ts'
import type {Program} from './program.ts'

const COMPILE_MS = 60_000
const SOURCES = [
  'journal.c',
  'closes.c',
  'copy.c',
  'holes.c',
  'rings.c',
  'mappings.c',
  'control.c',
  'trace.c',
  'faults.c',
  'calls.c',
  'preload.c',
]

/** The value of LD_PRELOAD. */
export async function libraryFor({arch}: Program, side: string): Promise<string> {
  const built = join(packageRoot(), 'native', `unsynced-${arch}.so`)
  const own = join(side, 'library.so')
  if (!existsSync(built)) await compileLibrary(own)
  else if (/[\s:]/.test(built)) copyFileSync(built, own)
  else return built
  // Spaces and colons separate the entries of LD_PRELOAD. A node's working directory is the parent of `side`.
  return /[\s:]/.test(own) ? `./${basename(side)}/library.so` : own
}

/** For architectures without a prebuilt library; uses the machine's C compiler. */
export async function compileLibrary(into: string): Promise<void> {
  const {execa} = await import('execa')
  const flags = ['-shared', '-fPIC', '-O2', '-nostdlib', '-fno-stack-protector', '-fvisibility=hidden']
  const sources = SOURCES.map(name => join(packageRoot(), 'native', name))
  const done = await execa('cc', [...flags, '-o', into, ...sources], {reject: false, timeout: COMPILE_MS})
  if (done.exitCode === 0) return
  const why = done.stderr?.split('\n')[0] || done.shortMessage
  throw cannotTrack(`there is no library for ${process.arch}, and cc could not build one (${oneLine(why ?? '')})`)
}
