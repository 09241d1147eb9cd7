import {mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {fileURLToPath} from 'node:url'
import type {SourceLines} from '../../../src/base/contracts/source-lines.ts'
import {Elf} from '../../../src/disk/source-lines/elf.ts'
import {linesOf} from '../../../src/disk/source-lines/lookup.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

export const fixture = (name: string): string =>
  fileURLToPath(new URL(`../../fixtures/source-lines/${name}`, import.meta.url))

export const bytesOf = (name: string): Buffer => readFileSync(fixture(name))

/** A temporary directory with these files. */
export function directoryWith(files: Record<string, string | Buffer>): string {
  const dir = tempDir()
  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, name)), {recursive: true})
    writeFileSync(join(dir, name), contents)
  }
  return dir
}

export function linesAt(module: string, addresses: number[]): SourceLines {
  return linesOf({id: '', frames: addresses.map(address => ({module, address}))})
}

/** Every address of a fixture's code. */
export function codeOf(name: string): number[] {
  const {address, size} = new Elf(fixture(name)).section('.text')!
  return Array.from({length: size}, (_, at) => address + at)
}

/** `publish store.c:5 < save store.c:9` */
export function textOf({frames}: SourceLines): string {
  return frames.map(frame => frame.function + (frame.file ? ` ${frame.file}:${frame.line}` : '')).join(' < ')
}
