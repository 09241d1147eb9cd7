// The table of functions and lines that Go's runtime needs itself, so that no build lacks it. Go 1.18 or later.
// The layouts are those of `pcHeader`, `moduledata`, `_func` and `inlinedCall` in the package `runtime`.
import {once} from '../../base/once.ts'
import {type Elf, u64} from './elf.ts'
import type {RawFrame} from './frame.ts'

interface Layout {
  /** The size of `_func`, whose last byte is `nfuncdata`. The offsets of its tables follow it. */
  functionBytes: number
  callBytes: number
  /** The offset of the name in `inlinedCall`. The position of the call follows it. */
  callName: number
}

/** By the magic number: Go 1.18 and 1.19, and Go 1.20 and later. */
const LAYOUTS = new Map<number, Layout>([
  [0xfffffff0, {functionBytes: 40, callBytes: 20, callName: 12}],
  [0xfffffff1, {functionBytes: 44, callBytes: 16, callName: 4}],
])

/** Offsets in `pcHeader`. */
const HEADER = {quantum: 6, count: 8, names: 32, units: 40, files: 48, values: 56, functions: 64, bytes: 72}
/** Offsets in `_func`. */
const FUNCTION = {name: 4, files: 20, lines: 24, tableCount: 28, unit: 32}
const PCDATA_INL_TREE_INDEX = 2
const FUNCDATA_INL_TREE = 3
/** Indexes of words in `moduledata`. `gofunc` moves between releases that have the same magic number. */
const TEXT_WORD = 22
const GOFUNC_WORDS = [38, 39, 40, 41, 42, 43, 44, 45, 46, 47]
const MODULE_BYTES = 8 * 48
/** R_X86_64_RELATIVE and R_AARCH64_RELATIVE. */
const RELATIVE_RELOCATIONS = [8, 1027]

const INLINED_MAX = 100
const VALUES_BYTES_MAX = 256 * 1024
const FIRST_FUNCTIONS_SEARCHED = 500
const LAST_FUNCTIONS_SEARCHED = 5000
const CALLS_SAMPLED = 8

interface GoFunction {
  size: number
  name: number
  unit: number
  /** Offsets of the tables that map a position in the function to a value. 0 if there is none. */
  files: number
  lines: number
  calls: number
  /** The offset of its inlined calls from `gofunc`. */
  tree?: number
}

export function goTableOf(elf: Elf): GoTable | undefined {
  if (!elf.section('.go.buildinfo')) return undefined
  // The table's section depends on the linker, so this looks for `moduledata`, which points to the table.
  for (const name of ['.go.module', '.noptrdata', '.data']) {
    const section = elf.section(name)
    if (!section) continue
    const data = elf.read(section.offset, section.size)
    const module = moduleIn(elf, data) ?? moduleIn(elf, relocated(elf, data, section.address))
    if (module) return new GoTable(elf, module)
  }
  return undefined
}

function moduleIn(elf: Elf, data: Buffer): Buffer | undefined {
  for (let at = 0; at + MODULE_BYTES <= data.length; at += 8) {
    // It begins with the addresses of the header and of the names, which follow the header.
    const distance = u64(data, at + 8) - u64(data, at)
    if (distance < HEADER.bytes || distance > 2 * HEADER.bytes) continue
    const header = elf.at(u64(data, at), HEADER.bytes)
    if (header.length === HEADER.bytes && LAYOUTS.has(header.readUInt32LE(0)) && u64(header, HEADER.names) === distance)
      return data.subarray(at, at + MODULE_BYTES)
  }
  return undefined
}

/** Some linkers leave the pointers of a position-independent file empty, for the loader to fill. */
function relocated(elf: Elf, data: Buffer, address: number): Buffer {
  const table = elf.bytesOf('.rela.dyn') ?? elf.bytesOf('.rela') ?? Buffer.alloc(0)
  for (let at = 0; at + 24 <= table.length; at += 24) {
    const target = u64(table, at) - address
    if (target >= 0 && target + 8 <= data.length && RELATIVE_RELOCATIONS.includes(table.readUInt32LE(at + 8)))
      table.copy(data, target, at + 16, at + 24)
  }
  return data
}

class GoTable {
  readonly #elf: Elf
  readonly #module: Buffer
  readonly #header: Buffer
  readonly #layout: Layout
  /** For each function, its start and the offset of its `_func`; then the end of the last one. */
  readonly #index: Buffer
  readonly #count: number
  readonly #gofunc = once(() => this.#findGofunc())

  constructor(elf: Elf, module: Buffer) {
    this.#elf = elf
    this.#module = module
    this.#header = elf.at(u64(module, 0), HEADER.bytes)
    this.#layout = LAYOUTS.get(this.#header.readUInt32LE(0))!
    this.#count = u64(this.#header, HEADER.count)
    this.#index = elf.at(this.#addressOf(HEADER.functions), 8 * this.#count + 4)
    if (this.#index.length !== 8 * this.#count + 4) throw new Error('the index of functions is cut short')
  }

  /** The inlined functions, the innermost first, and then the one that contains them. None outside of Go code. */
  framesAt(address: number): RawFrame[] {
    const position = address - u64(this.#module, 8 * TEXT_WORD)
    if (position < this.#startOf(0) || position >= this.#startOf(this.#count)) return []
    let [low, high] = [0, this.#count]
    while (high - low > 1) {
      const middle = (low + high) >>> 1
      if (this.#startOf(middle) <= position) low = middle
      else high = middle
    }
    return this.#framesIn(this.#functionOf(low), position - this.#startOf(low))
  }

  /** The directory of the standard library, with a final slash. It is empty after `-trimpath`. */
  standardLibraryRoot(): string {
    for (let index = 0; index < Math.min(this.#count, FIRST_FUNCTIONS_SEARCHED); index++) {
      const file = this.#fileAt(this.#functionOf(index), 0) ?? ''
      const found = /(?<=^|\/)internal\/(abi|bytealg|cpu)\/[^/]+$/.exec(file)
      if (found) return file.slice(0, found.index)
    }
    return ''
  }

  /** The file of `main.main`, which is among the last functions. */
  mainFile(): string | undefined {
    for (let index = this.#count - 1; index >= Math.max(0, this.#count - LAST_FUNCTIONS_SEARCHED); index--) {
      const fn = this.#functionOf(index)
      if (this.#nameAt(fn.name) === 'main.main') return this.#fileAt(fn, 0)
    }
    return undefined
  }

  #framesIn(fn: GoFunction, innermost: number): RawFrame[] {
    const frames: RawFrame[] = []
    const seen = new Set<number>()
    for (let offset = innermost; frames.length < INLINED_MAX; ) {
      const index = this.#valueAt(fn.calls, offset)
      // An inlined call can be its own parent.
      const gofunc = index >= 0 && !seen.has(index) ? this.#gofunc() : undefined
      const call = gofunc === undefined ? undefined : this.#callOf(fn, index, gofunc)
      const file = this.#fileAt(fn, offset)
      const line = this.#valueAt(fn.lines, offset)
      frames.push({name: this.#nameAt((call ?? fn).name), file, line: line > 0 ? line : undefined})
      if (!call) break
      seen.add(index)
      offset = call.offset
    }
    return frames
  }

  #addressOf(headerField: number): number {
    return u64(this.#module, 0) + u64(this.#header, headerField)
  }

  #nameAt(offset: number): string {
    return this.#elf.stringAt(this.#addressOf(HEADER.names) + offset)
  }

  #startOf(index: number): number {
    return this.#index.readUInt32LE(8 * index)
  }

  #functionOf(index: number): GoFunction {
    const {functionBytes} = this.#layout
    const bytes = this.#elf.at(this.#addressOf(HEADER.functions) + this.#index.readUInt32LE(8 * index + 4), 256)
    const tableCount = bytes.readUInt32LE(FUNCTION.tableCount)
    const offsetAt = (slot: number): number => bytes.readInt32LE(functionBytes + 4 * slot)
    const tree = bytes[functionBytes - 1] > FUNCDATA_INL_TREE ? offsetAt(tableCount + FUNCDATA_INL_TREE) : -1
    return {
      size: this.#startOf(index + 1) - this.#startOf(index),
      name: bytes.readUInt32LE(FUNCTION.name),
      unit: bytes.readUInt32LE(FUNCTION.unit),
      files: bytes.readUInt32LE(FUNCTION.files),
      lines: bytes.readUInt32LE(FUNCTION.lines),
      calls: tableCount > PCDATA_INL_TREE_INDEX ? offsetAt(PCDATA_INL_TREE_INDEX) : 0,
      tree: tree >= 0 ? tree : undefined,
    }
  }

  #fileAt(fn: GoFunction, offset: number): string | undefined {
    const index = this.#valueAt(fn.files, offset)
    if (index < 0) return undefined
    const name = this.#elf.at(this.#addressOf(HEADER.units) + 4 * (fn.unit + index), 4).readInt32LE(0)
    return name < 0 ? undefined : this.#elf.stringAt(this.#addressOf(HEADER.files) + name)
  }

  /** Returns undefined unless the entry points to the start of a name, and into the function. */
  #callOf(fn: GoFunction, index: number, gofunc: number): {name: number; offset: number} | undefined {
    if (fn.tree === undefined) return undefined
    const {callBytes, callName} = this.#layout
    const bytes = this.#elf.at(gofunc + fn.tree + index * callBytes + callName, 8)
    if (bytes.length < 8) return undefined
    const [name, offset] = [bytes.readUInt32LE(0), bytes.readUInt32LE(4)]
    const [before, first] = this.#elf.at(this.#addressOf(HEADER.names) + name - 1, 2)
    return name > 0 && before === 0 && first > 0 && offset < fn.size ? {name, offset} : undefined
  }

  /** Takes the word under which the first inlined calls are valid. */
  #findGofunc(): number | undefined {
    const samples: GoFunction[] = []
    for (
      let index = 0;
      index < Math.min(this.#count, FIRST_FUNCTIONS_SEARCHED) && samples.length < CALLS_SAMPLED;
      index++
    ) {
      const fn = this.#functionOf(index)
      if (fn.tree !== undefined) samples.push(fn)
    }
    const candidates = GOFUNC_WORDS.map(word => u64(this.#module, 8 * word))
    return candidates.find(gofunc => samples.length > 0 && samples.every(fn => this.#callOf(fn, 0, gofunc)))
  }

  /** A table is pairs of varints: the change of the value, and the length of the code that has it. -1 is no value. */
  #valueAt(table: number, offset: number): number {
    if (table === 0) return -1
    // Nearly all tables are short.
    for (const length of [1024, VALUES_BYTES_MAX]) {
      const value = valueIn(this.#elf.at(this.#addressOf(HEADER.values) + table, length), offset, this.#quantum)
      if (value !== undefined) return value
    }
    return -1
  }

  get #quantum(): number {
    return this.#header[HEADER.quantum]
  }
}

/** Returns undefined if the bytes end before the table does. */
function valueIn(bytes: Buffer, offset: number, quantum: number): number | undefined {
  let at = 0
  const varint = (): number => {
    let result = 0
    for (let shift = 0; shift < 35; shift += 7) {
      const byte = bytes[at++] ?? 0
      result |= (byte & 0x7f) << shift
      if (byte < 0x80) break
    }
    return result
  }
  let [value, end] = [-1, 0]
  while (at < bytes.length) {
    if (at > 0 && bytes[at] === 0) return -1
    const change = varint()
    value += (change >>> 1) ^ -(change & 1)
    end += varint() * quantum
    if (offset < end && at <= bytes.length) return value
  }
  return undefined
}
