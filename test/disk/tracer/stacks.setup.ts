import {execFileSync, spawnSync} from 'node:child_process'
import {once} from 'node:events'
import {fileURLToPath} from 'node:url'
import {expect} from 'vitest'
import type {CallStack} from '../../../src/base/contracts/source-lines.ts'
import type {Mechanism} from '../../../src/disk/power-loss/undo/mechanism.ts'
import {TraceControl} from '../../../src/disk/tracer/control.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {Machine} from '../power-loss/undo/machine.ts'

export const PROGRAMS = fileURLToPath(new URL('programs', import.meta.url))
export const built = tempDir()

export const lacks = (...tools: string[]) => tools.some(tool => spawnSync(tool, ['--version']).error)

export function symbolsOf(path: string) {
  const lines = execFileSync('nm', ['-S', path], {encoding: 'utf8'}).matchAll(/^(\w+) (\w+) [tT] (.+)$/gm)
  return Array.from(lines, ([, start, bytes, name]) => ({
    start: Number(`0x${start}`),
    bytes: Number(`0x${bytes}`),
    name,
  }))
}

/** The functions of the frames that are in this file. `symbols`: a copy of it that is not stripped. */
export function functionsIn(stack: CallStack | undefined, path: string, symbols = path): string[] {
  const all = symbolsOf(symbols)
  return (stack?.frames ?? []).flatMap(frame =>
    'module' in frame && frame.module === path
      ? (all.find(({start, bytes}) => start <= frame.address && frame.address < start + bytes)?.name ?? '?')
      : [],
  )
}

/** The stack of the first operation on each file. */
export async function trace(mechanism: Mechanism, words: string[], recordsData = true) {
  const machine = new Machine(mechanism)
  const control = new TraceControl(machine.side)
  control.reset({recordsData})
  const [status] = await once(await machine.start(words), 'close')
  expect([status, control.whyIncomplete]).toEqual([0, undefined])
  return new Map(
    control
      .readAll()
      .toReversed()
      .flatMap(({path, stack}) => (path ? [[path, stack]] : [])),
  )
}
