// Writes a small ELF file with Go's tables, since the smallest real one has a megabyte.

export interface GoOptions {
  /** Go 1.18 has other layouts than Go 1.20. */
  isOld?: boolean
  /** The index of `gofunc` in `moduledata`. */
  gofuncWord?: number
  /** Whether pointers are stored only as relocations. */
  isRelocated?: boolean
  /** Whether the inlined call is its own parent. */
  hasCycle?: boolean
}

const TEXT = 0x401000
const [TABLE, GOFUNC, DATA] = [0x500000, 0x600000, 0x700000]
const FUNCTION_BYTES = 0x40
const CACHE = '/home/ann/go/pkg/mod'

/** The second half of a function with `inlined` is that call. */
const FUNCTIONS = [
  {name: 'internal/cpu.Initialize', file: '/opt/go/src/internal/cpu/cpu.go', line: 10},
  {name: 'os.Rename', file: '/opt/go/src/os/file.go', line: 20},
  {
    name: 'example.com/Db/v2/wal.(*Log[...]).Cut',
    file: `${CACHE}/example.com/!db/v2@v2.1.0/wal/log.go`,
    line: 3000,
    inlined: {name: 'example.com/Db/v2.publish', file: `${CACHE}/example.com/!db/v2@v2.1.0/files.go`, line: 7},
  },
  {name: 'main.main', file: '/home/ann/store/cmd/store/main.go', line: 40},
]

const BUILD_INFO = `path\tstore/cmd/store
mod\tstore\t(devel)\t
dep\texample.com/Db/v2\tv2.1.0\th1:sum
build\tvcs.revision=0123456789abcdef0123
build\tvcs.modified=true
`

/** A call of `os.Rename` in the inlined function, and its caller. */
export const GO_STACK = [1, 2, 3].map(index => TEXT + index * FUNCTION_BYTES + 0x30)

export function goBinary({isOld, gofuncWord = isOld ? 38 : 40, isRelocated, hasCycle}: GoOptions = {}): Buffer {
  const [names, units, files, values, functions, calls] = Array.from({length: 6}, () => new Table())
  for (const table of [names, values]) table.add(Buffer.alloc(1))
  const index: number[] = []
  const indexBytes = 8 * FUNCTIONS.length + 8
  for (const [nth, fn] of FUNCTIONS.entries()) {
    const halves = [fn, fn.inlined ?? fn]
    const unit = units.add(words32(halves.map(({file}) => files.add(Buffer.from(`${file}\0`))))) / 4
    const nameOf = ({name}: {name: string}): number => names.add(Buffer.from(`${name}\0`))
    const call = fn.inlined && [nameOf(fn.inlined), hasCycle ? 0x30 : 0x10]
    const tree = call ? calls.add(words32(isOld ? [0, 0, 0, ...call] : [0, ...call, 0])) : -1
    const [fileTable, lineTable] = [[0, 1], halves.map(half => half.line)].map(it => values.add(valueTable(it)))
    const head = [nth * FUNCTION_BYTES, nameOf(fn), 0, 0, 0, fileTable, lineTable, 3, unit, ...(isOld ? [] : [0])]
    const tail = [4 << 24, 0, 0, call ? values.add(valueTable([-1, 0])) : 0, -1, -1, -1, tree]
    index.push(nth * FUNCTION_BYTES, indexBytes + functions.add(words32([...head, ...tail])))
  }
  const body = new Table()
  const offsets = [names, units, files, values].map(table => 72 + body.add(table.bytes))
  offsets.push(
    72 + body.add(Buffer.concat([words32([...index, FUNCTIONS.length * FUNCTION_BYTES, 0]), functions.bytes])),
  )
  const header = [words32([isOld ? 0xfffffff0 : 0xfffffff1, 0x08010000]), words64([FUNCTIONS.length, 0, 0, ...offsets])]
  const pointers = {0: TABLE, 1: TABLE + 72, 22: TEXT, [gofuncWord - 1]: TABLE, [gofuncWord]: GOFUNC}
  const module = words64(Object.assign(Array(48).fill(0), isRelocated ? {} : pointers))
  const relocations = Object.entries(pointers).flatMap(([word, to]) => [DATA + 8 * Number(word), 8, to])
  return elfOf([
    {name: '.gopclntab', address: TABLE, bytes: Buffer.concat([...header, body.bytes])},
    {name: '.rodata', address: GOFUNC, bytes: calls.bytes},
    {name: '.noptrdata', address: DATA, bytes: module},
    {name: '.rela.dyn', address: 0, bytes: words64(isRelocated ? relocations : [])},
    {name: '.go.buildinfo', address: 0, bytes: Buffer.from(`\xff Go buildinf:\x08\x02${BUILD_INFO}`, 'latin1')},
  ])
}

class Table {
  bytes = Buffer.alloc(0)

  /** Returns the offset. */
  add(bytes: Buffer): number {
    this.bytes = Buffer.concat([this.bytes, bytes])
    return this.bytes.length - bytes.length
  }
}

const words32 = (words: number[]): Buffer => Buffer.from(Uint32Array.from(words).buffer)
const words64 = (words: number[]): Buffer => Buffer.from(BigUint64Array.from(words, BigInt).buffer)
const varint = (value: number): number[] => (value < 128 ? [value] : [(value & 127) | 128, ...varint(value >>> 7)])

/** One value for each half of a function. */
function valueTable([first, second]: number[]): Buffer {
  const run = (change: number, bytes: number): number[] => [...varint((change << 1) ^ (change >> 31)), bytes]
  const half = FUNCTION_BYTES / 2
  const runs = first === second ? run(first + 1, 2 * half) : [...run(first + 1, half), ...run(second - first, half)]
  return Buffer.from([...runs, 0])
}

function elfOf(given: Array<{name: string; address: number; bytes: Buffer}>): Buffer {
  const names = Buffer.from(`\0${given.map(({name}) => `${name}\0`).join('')}`)
  const file = new Table()
  file.add(Buffer.alloc(64))
  const headers = [{name: '', address: 0, bytes: names}, ...given].flatMap(({name, address, bytes}) => [
    words32([names.indexOf(`${name}\0`), 1]),
    words64([address ? 2 : 0, address, file.add(bytes), bytes.length, 0, 0, 0]),
  ])
  const headersAt = file.add(Buffer.concat(headers))
  file.bytes.write('\x7fELF\x02\x01', 'latin1')
  file.bytes.writeUInt32LE(headersAt, 40)
  file.bytes.writeUInt16LE(given.length + 1, 60)
  return file.bytes
}
