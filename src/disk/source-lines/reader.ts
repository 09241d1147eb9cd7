// Runs native/dwarf/reader.wasm. Its memory is limited when it is linked, and its time here.
import {createContext, Script} from 'node:vm'
import {nativeModule} from '../../base/io/node/web-assembly.ts'
import {once} from '../../base/once.ts'
import {attempt} from './attempt.ts'
import type {Contents, Elf} from './elf.ts'
import type {RawFrame} from './frame.ts'

const PAGE_BYTES = 65536
/** For all calls of one instance together. */
const DWARF_MS = 30_000
const DEMANGLING_MS = 10_000
/** The reader asks for other sections too, but finds no line in them. */
const USED_SECTIONS = /^\.debug_(abbrev|addr|aranges|info|line|line_str|ranges|rnglists|str|str_offsets)$/

interface Exports {
  memory: {buffer: ArrayBuffer}
  open(): number
  find_frames(context: number, address: bigint): number
  demangle(): void
}

const instantiate = nativeModule<Exports>('dwarf/reader.wasm')
/** Only a script can be run with a timeout. */
const timed = once(() => ({script: new Script('call()'), context: createContext({})}))

class Instance {
  readonly #exports: Exports
  readonly #sections: Array<Contents & {start: number}> = []
  #msLeft: number
  #input = ''
  #output: string[] = []

  constructor(ms: number, main?: Elf, supplement?: Elf) {
    this.#msLeft = ms
    // WebAssembly passes addresses as signed numbers, but its memory ends below 2 GiB.
    const host = {
      open_section: (isSupplementary: number, name: number, length: number, start: number): number =>
        this.#openSection(isSupplementary ? supplement : main, this.#memory(name, length).toString(), start),
      fill_page: (address: number): void => {
        const section = this.#sections.findLast(({start}) => start <= address)!
        section.read(address - section.start, PAGE_BYTES).copy(this.#memory(address, PAGE_BYTES))
      },
      take_text: (into: number, capacity: number): number => this.#memory(into, capacity).write(this.#input),
      give_text: (text: number, length: number): void => {
        this.#output.push(this.#memory(text, length).toString())
      },
    }
    this.#exports = instantiate({host})
  }

  /** After a trap or a timeout, the memory may be inconsistent, so every later call throws too. */
  call<T>(run: (exports: Exports) => T, input = ''): {value: T; texts: string[]} {
    const timeout = Math.floor(this.#msLeft)
    if (timeout <= 0) throw new Error('the reader has failed, or has used its time')
    const {script, context} = timed()
    const begun = performance.now()
    this.#msLeft = 0
    this.#input = input
    this.#output = []
    context.call = () => run(this.#exports)
    const value: T = script.runInContext(context, {timeout})
    this.#msLeft = timeout - (performance.now() - begun)
    return {value, texts: this.#output}
  }

  #openSection(elf: Elf | undefined, name: string, start: number): number {
    const section = USED_SECTIONS.test(name) && elf?.section(name)
    if (!elf || !section) return 0
    const contents = elf.contentsOf(section)
    this.#sections.push({...contents, start})
    return Math.min(contents.size, 2 ** 31 - 1)
  }

  #memory(address: number, length: number): Buffer {
    return Buffer.from(this.#exports.memory.buffer, address, length)
  }
}

/** Gives the frames at an address, the innermost first, and the directory in which they were compiled. */
export type Dwarf = (address: number) => {frames: RawFrame[]; directory: string} | undefined

export function dwarfOf(debug: Elf, supplement?: Elf, ms = DWARF_MS): Dwarf | undefined {
  const instance = new Instance(ms, debug, supplement)
  const context = instance.call(reader => reader.open()).value
  if (context === 0) return undefined
  return address => {
    const {value: isComplete, texts} = instance.call(reader => reader.find_frames(context, BigInt(address)))
    const frames: RawFrame[] = []
    for (let at = 1; at < texts.length; at += 3)
      frames.push({name: texts[at], file: texts[at + 1] || undefined, line: Number(texts[at + 2]) || undefined})
    return isComplete && frames.length > 0 ? {frames, directory: texts[0]} : undefined
  }
}

export interface Demangled {
  name: string
  /** Absent if the symbol is not mangled. */
  language?: 'rust' | 'c++'
}

export function demangler(): (symbol: string) => Demangled {
  const instance = once(() => new Instance(DEMANGLING_MS))
  return symbol => {
    if (!/^_[ZR]/.test(symbol)) return {name: symbol}
    const [language, name] = attempt(() => instance().call(reader => reader.demangle(), symbol).texts) ?? []
    return name ? {name, language: language as Demangled['language']} : {name: symbol}
  }
}
