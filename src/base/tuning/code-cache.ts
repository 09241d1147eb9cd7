// A lab starts the same program many times, and V8 would parse it each time. The first start therefore caches V8's
// bytecode in a file, as Python does in __pycache__. Without that file a program only starts more slowly.
import {accessSync, constants, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import {setFlagsFromString} from 'node:v8'
import {Script} from 'node:vm'
import {crc32} from 'node:zlib'
import {isTuned} from './switch.ts'

/**
 * A cache file begins with a CRC-32 of the script's path, its source and the bytecode. V8 compares only the length of
 * the source: it would run damaged bytecode, and show the old path of a moved script in stack traces. Four zeros
 * follow, because V8 copies bytecode that is not aligned to 8 bytes.
 */
const HEADER_BYTES = 8

/** Compiles a script. Its cache is in `cache/` next to it, so writing either needs the same permissions. */
export function compileCached(filename: string): Script {
  const bytes = readFileSync(filename)
  const source = bytes.toString()
  if (!isTuned()) return new Script(source, {filename})
  const sourceCrc = crc32(bytes, crc32(filename))
  const file = join(dirname(filename), 'cache', `${basename(filename)}-${process.version}-${process.arch}`)
  const cachedData = readCache(file, sourceCrc)
  const cached = cachedData && new Script(source, {filename, cachedData})
  if (cached && !cached.cachedDataRejected) return cached
  if (!canWriteTo(dirname(file))) return cached ?? new Script(source, {filename})
  // Every function, not only those that this start happens to call.
  setFlagsFromString('--no-lazy')
  const script = new Script(source, {filename})
  setFlagsFromString('--lazy')
  writeCache(file, sourceCrc, script.createCachedData())
  return script
}

function readCache(file: string, sourceCrc: number): Buffer | undefined {
  try {
    const stored = readFileSync(file)
    const bytecode = stored.subarray(HEADER_BYTES)
    return stored.readUInt32LE() === crc32(bytecode, sourceCrc) ? bytecode : undefined
  } catch {
    return undefined
  }
}

function canWriteTo(folder: string): boolean {
  try {
    mkdirSync(folder, {recursive: true})
    accessSync(folder, constants.W_OK)
    return true
  } catch {
    return false
  }
}

/** Nodes start concurrently, so each writes its own temporary file and renames it. */
function writeCache(file: string, sourceCrc: number, bytecode: Buffer): void {
  const header = Buffer.alloc(HEADER_BYTES)
  header.writeUInt32LE(crc32(bytecode, sourceCrc))
  const own = `${file}.${process.pid}`
  try {
    writeFileSync(own, Buffer.concat([header, bytecode]))
    renameSync(own, file)
  } catch {
    rmSync(own, {force: true})
  }
}
