// Separate debug files, in the places where gdb looks for them.
import {basename, dirname, join, resolve} from 'node:path'
import {crc32} from '../../base/crc32.ts'
import {attempt} from './attempt.ts'
import {Elf, stringIn} from './elf.ts'

const CHUNK_BYTES = 1024 * 1024

/** The file that has the DWARF of `elf`, which may be itself. */
export function debugFileOf(elf: Elf, root = '/usr/lib/debug'): Elf | undefined {
  if (elf.section('.debug_info')) return elf
  const id = elf.buildId()
  const link = elf.bytesOf('.gnu_debuglink')
  const dir = dirname(elf.path)
  const linked = link ? [dir, join(dir, '.debug'), join(root, dir)].map(it => join(it, basename(stringIn(link)))) : []
  if (id) return firstOf([pathOfId(id, root), ...linked], file => file.buildId() === id)
  return link && firstOf(linked, file => checksumOf(file) === link.readUInt32LE(link.length - 4))
}

/** The file into which `dwz` has moved what several debug files have in common. */
export function supplementOf(debug: Elf, root = '/usr/lib/debug'): Elf | undefined {
  const link = debug.bytesOf('.gnu_debugaltlink')
  if (!link) return undefined
  const id = link.subarray(link.indexOf(0) + 1).toString('hex', 0, 64)
  return firstOf([resolve(dirname(debug.path), stringIn(link)), pathOfId(id, root)], file => file.buildId() === id)
}

function pathOfId(id: string, root: string): string {
  return join(root, '.build-id', id.slice(0, 2), `${id.slice(2)}.debug`)
}

function firstOf(paths: string[], matches: (file: Elf) => boolean): Elf | undefined {
  return paths
    .map(path => attempt(() => new Elf(path)))
    .find(file => file && (file.section('.debug_info') ?? file.section('.debug_str')) && attempt(() => matches(file)))
}

function checksumOf(file: Elf): number {
  let sum = 0
  for (let at = 0; at < file.size; at += CHUNK_BYTES)
    sum = crc32(file.read(at, Math.min(CHUNK_BYTES, file.size - at)), sum)
  return sum
}
