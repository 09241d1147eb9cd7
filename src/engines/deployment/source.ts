import {existsSync, statSync} from 'node:fs'
import {dirname, isAbsolute, join, resolve} from 'node:path'
import {readUserBytes} from '../../base/io/node/user-bytes.ts'
import {savedText} from '../../base/saved-text.ts'
import {FileProblem} from './problem.ts'
import {looksLikeYaml, parseYaml, type YamlValue} from './yaml.ts'

const MEGABYTES_MAX = 1
/** Also ends a cycle of includes. */
const REFERENCES_MAX = 100

export type Variables = Readonly<Record<string, string | undefined>>

export interface ConfigFile {
  path: string
  bytes: Uint8Array
}

/** A configuration file, with access to the files and variables that it may refer to. */
export class Source {
  readonly path: string
  /** Lines end with LF. */
  readonly text: string
  readonly env: Variables
  /** The files of further `--config` flags, in their order. */
  readonly overrides: readonly Source[]
  #root: Source = this
  #references = 0
  /** By absolute path. */
  readonly #opened = new Map<string, Source>()
  #documents: YamlValue[] | undefined

  constructor({path, bytes}: ConfigFile, env: Variables, overrides: readonly ConfigFile[] = []) {
    this.path = path
    this.text = savedText(bytes, path).replace(/\r\n?/g, '\n')
    this.env = env
    this.#opened.set(resolve(path), this)
    this.overrides = overrides.map(file => this.#opened.get(resolve(file.path)) ?? this.#add(file))
  }

  /** This file, and all that were opened through it. */
  get files(): Source[] {
    return [...this.#opened.values()]
  }

  /** Empty unless the file is YAML or JSON. */
  get documents(): YamlValue[] {
    this.#documents ??= looksLikeYaml(this.text) ? parseYaml(this.text) : []
    return this.#documents
  }

  /** Is there a regular file at this path, relative to this file? */
  has(path: string): boolean {
    return existsSync(this.locate(path)) && statSync(this.locate(path)).isFile()
  }

  hasDirectory(path: string): boolean {
    return existsSync(this.locate(path)) && statSync(this.locate(path)).isDirectory()
  }

  /** Returns the same object for the same file, so it does not end a cycle. */
  openOnce(path: string): Source {
    return this.#root.#opened.get(resolve(this.locate(path))) ?? this.open(path)
  }

  open(path: string): Source {
    const resolved = this.locate(path)
    if (!this.has(path))
      throw new FileProblem(`it takes settings from ${resolved}, which is missing. Put that file there.`)
    if (++this.#root.#references > REFERENCES_MAX)
      throw new FileProblem(`it refers to more than ${REFERENCES_MAX} files. Check whether ${path} includes itself.`)
    return this.#add({path: resolved, bytes: readUserBytes(resolved, MEGABYTES_MAX)})
  }

  #add(file: ConfigFile): Source {
    const source = new Source(file, this.env)
    source.#root = this.#root
    this.#root.#opened.set(resolve(file.path), source)
    return source
  }

  /** A path that is relative to this file, as the user would type it. */
  locate(path: string): string {
    return isAbsolute(path) ? path : join(dirname(this.path), path)
  }
}
