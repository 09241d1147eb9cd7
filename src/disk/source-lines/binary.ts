// Looks up the addresses of one ELF file: in Go's table, then in DWARF, then among its symbols.
import {basename, resolve} from 'node:path'
import {once} from '../../base/once.ts'
import {attempt} from './attempt.ts'
import {debugFileOf, supplementOf} from './debug-files.ts'
import type {Elf} from './elf.ts'
import type {OwnFrame, Package, RawFrame} from './frame.ts'
import {goBuildInfoOf} from './go-build-info.ts'
import {ownGoFrames} from './go-frames.ts'
import {goTableOf} from './go-table.ts'
import {installedPackageOf, isOfDistribution} from './installed-package.ts'
import {type Demangled, demangler, dwarfOf} from './reader.ts'
import {isRuntimeFrame} from './runtimes.ts'
import {shortName} from './short-name.ts'
import {sourceFileOf} from './source-file.ts'
import {symbolsOf} from './symbols.ts'

/** Reads at the first call. Gives undefined if the data is absent or damaged. */
const lazily = <T>(read: () => T): (() => T | undefined) => once(() => attempt(read))

export function addressFrame(module: string, address: number): OwnFrame {
  return {function: `${basename(module)}+0x${address.toString(16)}`, isAddress: true}
}

export class Binary {
  readonly #elf: Elf
  readonly #frames = new Map<number, OwnFrame[]>()
  readonly #demangle = demangler()

  readonly #go = lazily(() => {
    const table = goTableOf(this.#elf)
    if (!table) return undefined
    const paths = {standardLibraryRoot: table.standardLibraryRoot(), mainFile: attempt(() => table.mainFile())}
    return {table, program: {...goBuildInfoOf(this.#elf), ...paths}}
  })
  readonly #debugFile = lazily(() => debugFileOf(this.#elf))
  readonly #dwarf = lazily(() => {
    const file = this.#debugFile()
    return file && dwarfOf(file, supplementOf(file))
  })
  readonly #symbols = lazily(() => symbolsOf(this.#debugFile() ?? this.#elf) ?? symbolsOf(this.#elf))
  readonly #installedPackage = lazily(() =>
    isOfDistribution(this.#elf.path) ? installedPackageOf(this.#elf.path) : undefined,
  )
  /** The compilers name themselves there, also in a stripped file. */
  readonly #hasRust = lazily(() => this.#elf.bytesOf('.comment')?.includes('rustc version'))
  /** Node.js exports its API for addons, or has it in a library. */
  readonly isNodeJs = lazily(() => ['napi_', 'libnode'].some(it => this.#elf.bytesOf('.dynstr')?.includes(it)))

  constructor(elf: Elf) {
    this.#elf = elf
  }

  /** The program's own frames at an address, the innermost first. */
  framesAt(address: number): OwnFrame[] {
    const frames = this.#frames.get(address) ?? this.#goFramesAt(address) ?? this.#otherFramesAt(address)
    this.#frames.set(address, frames)
    return frames
  }

  #goFramesAt(address: number): OwnFrame[] | undefined {
    const go = this.#go()
    const frames = attempt(() => go?.table.framesAt(address))
    // The table may list the C functions of cgo, but without their files.
    if (!go || !frames?.[0]?.file) return undefined
    return ownGoFrames(frames, go.program).map(frame => ({...frame, package: frame.package ?? this.#package()}))
  }

  #otherFramesAt(address: number): OwnFrame[] {
    const found = attempt(() => this.#dwarf()?.(address))
    const frames: RawFrame[] = found?.frames ?? [{name: ''}]
    frames[frames.length - 1].name ||= attempt(() => this.#symbols()?.(address)) ?? ''
    return frames.flatMap(({name, file, line}) => {
      const demangled = this.#demangle(name)
      if (isRuntimeFrame(demangled, file) || this.#isRustEntry(name, file)) return []
      const source = file ? sourceFileOf(file, found?.directory) : undefined
      return {
        ...(name ? {function: shortName(demangled)} : addressFrame(this.#elf.path, address)),
        file: source?.file,
        line,
        path: file && resolve(found?.directory ?? '/', file),
        package: source?.package ?? this.#package(),
        advice: file ? undefined : this.#advice(demangled),
      }
    })
  }

  /** The C function that calls Rust's runtime, which calls the program's `main`. */
  #isRustEntry(name: string, file: string | undefined): boolean {
    return name === 'main' && !file && this.#hasRust() === true
  }

  #package(): Package {
    const {path} = this.#elf
    // The extension of a Python or npm package has the version of that package.
    const ofScripts = /\/((site|dist)-packages|node_modules)\//.test(path) ? sourceFileOf(path).package : undefined
    return ofScripts ?? this.#installedPackage() ?? {name: basename(path)}
  }

  #advice({language}: Demangled): string | undefined {
    const name = basename(this.#elf.path)
    const installed = this.#installedPackage()?.name
    if (this.#debugFile() && !this.#dwarf()) return `The debug information of ${name} cannot be read.`
    if (installed) return `For source lines, install the debug symbols of ${name}: the package ${installed}-dbgsym.`
    if (isOfDistribution(this.#elf.path))
      return `For source lines, install your distribution's debug package of ${name}.`
    if (language === 'rust' || (!language && this.#hasRust()))
      return `For source lines, build ${name} with \`debug = true\` and without \`strip\` in its Cargo profile.`
    if (this.#debugFile())
      return `For source lines, compile the libraries that are linked into ${name} with \`-g\` too.`
    if (!this.#elf.section('.go.buildinfo'))
      return `For source lines, compile ${name} with \`-g\`, and do not strip it.`
    return this.#go()
      ? `For source lines of its C code, build ${name} without \`-ldflags="-s -w"\`.`
      : `For source lines, build ${name} with Go 1.18 or later.`
  }
}
