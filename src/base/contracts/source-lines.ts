// Where in a program a file operation was made.

/** A place in a binary, as the tracer records it. */
export interface CodeAddress {
  /** The absolute path of the ELF file. */
  module: string
  /** The virtual address in that file, within the calling instruction. */
  address: number
}

/** A frame that a language runtime has named itself. */
export interface NamedFrame {
  runtime: 'jvm' | 'python' | 'node'
  /** On the JVM, it begins with the package and the class. */
  function: string
  /** As the runtime gives it. */
  file?: string
  line?: number
}

/** Operations with equal stacks share one object. */
export interface CallStack {
  /** The same for equal stacks in all runs of the same binaries. */
  id: string
  /** The innermost first. */
  frames: ReadonlyArray<CodeAddress | NamedFrame>
  /** When it first occurred, as by `Date.now`. A binary that has changed since then gives no lines. */
  firstSeenMs?: number
}

/** A frame as it is shown. It has no path of this machine. */
export interface SourceFrame {
  /** Without symbols, an address such as `git+0x25df0d`. */
  function: string
  /** Relative to its package or project. */
  file?: string
  line?: number
  /** The library or program that the frame belongs to, if that is known. */
  package?: {name: string; version?: string}
}

export interface SourceLines {
  /** The program's own frames, the innermost first: none of the standard library or the runtime. */
  frames: SourceFrame[]
  /** Present if the frames lack lines: how to get them. */
  advice?: string
}

/** A few lines of a source file. */
export interface SourceExcerpt {
  file: string
  /** The line of the frame. */
  line: number
  firstLine: number
  lines: string[]
}
