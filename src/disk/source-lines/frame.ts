import type {SourceFrame} from '../../base/contracts/source-lines.ts'

/** A frame as a binary describes it. */
export interface RawFrame {
  /** Qualified, and possibly mangled. */
  name: string
  /** As on the machine that compiled it. */
  file?: string
  line?: number
}

export type Package = NonNullable<SourceFrame['package']>

/** One of the program's own frames. Its texts are still untrusted. */
export interface OwnFrame extends SourceFrame {
  /** The absolute path of its source file on the machine that has built or runs it. It is never shown. */
  path?: string
  /** How to get the line, if there is none. */
  advice?: string
  /** Whether `function` is only an address. */
  isAddress?: boolean
}
