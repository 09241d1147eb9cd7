import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import ts from 'typescript'

/**
 * Says whether the compiler accepts a module with another text. Only that module is checked, with the project's options,
 * but names that nobody uses any more are allowed.
 */
export class Types {
  readonly #root: string
  readonly #service: ts.LanguageService
  /** The module with another text, and how often one was set. */
  #changed: {path: string; text: string} | undefined
  #version = 0

  constructor(root: string, files: readonly string[]) {
    this.#root = root
    const config = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile)
    const {options} = ts.parseJsonConfigFileContent(config.config, {...ts.sys, readDirectory: () => []}, root)
    const paths = files.map(file => join(root, file))
    this.#service = ts.createLanguageService({
      getCompilationSettings: () => ({...options, noUnusedLocals: false, noUnusedParameters: false}),
      getScriptFileNames: () => paths,
      getScriptVersion: path => (path === this.#changed?.path ? `changed ${this.#version}` : 'as it is'),
      getScriptSnapshot: path => {
        if (path === this.#changed?.path) return ts.ScriptSnapshot.fromString(this.#changed.text)
        return ts.sys.fileExists(path) ? ts.ScriptSnapshot.fromString(readFileSync(path, 'utf8')) : undefined
      },
      getCurrentDirectory: () => root,
      getDefaultLibFileName: ts.getDefaultLibFilePath,
      fileExists: ts.sys.fileExists,
      readFile: ts.sys.readFile,
      readDirectory: ts.sys.readDirectory,
      directoryExists: ts.sys.directoryExists,
      getDirectories: ts.sys.getDirectories,
    })
  }

  accept(file: string, text: string): boolean {
    const path = join(this.#root, file)
    this.#changed = {path, text}
    this.#version++
    return (
      this.#service.getSyntacticDiagnostics(path).length === 0 &&
      this.#service.getSemanticDiagnostics(path).length === 0
    )
  }
}
