// Chooses and shortens the frames that a language runtime has named.
import {basename} from 'node:path'
import {fileURLToPath} from 'node:url'
import type {NamedFrame} from '../../base/contracts/source-lines.ts'
import {attempt} from './attempt.ts'
import type {OwnFrame} from './frame.ts'
import {sourceFileOf} from './source-file.ts'

const JVM_RUNTIME = /^(java|javax|jdk|sun|com\.sun|kotlin|kotlinx\.coroutines|scala|groovy|clojure)\.|\$\$Lambda/
const PYTHON_LIBRARY = /\/lib(?:64)?\/(?:python|pypy)(\d+\.\d+)t?\/(?!(?:site|dist)-packages\/)(.+)/
/** These modules are stores: they decide themselves what is written, and in which order. */
const PYTHON_STORES = /^(dbm\/|shelve\.py$|mailbox\.py$)/

export function ownNamedFrame(frame: NamedFrame): OwnFrame | undefined {
  return {jvm: ofJvm, python: ofPython, node: ofNode}[frame.runtime](frame)
}

function ofJvm({function: name, file, line}: NamedFrame): OwnFrame | undefined {
  if (JVM_RUNTIME.test(name)) return undefined
  const parts = name.split('.')
  const shortName = parts.slice(-2).join('.')
  if (!file) return {function: shortName, advice: 'For source lines, compile with `javac -g`.'}
  return {function: shortName, file: [...parts.slice(0, -2), basename(file)].join('/'), line}
}

function ofPython({function: name, file, line}: NamedFrame): OwnFrame | undefined {
  if (!file || file.startsWith('<frozen ')) return undefined
  const [, version, module] = PYTHON_LIBRARY.exec(file) ?? []
  if (!module) return {function: name, ...sourceFileOf(file), line, path: file}
  return PYTHON_STORES.test(module)
    ? {function: name, file: module, line, path: file, package: {name: 'Python', version}}
    : undefined
}

function ofNode({function: name, file, line}: NamedFrame): OwnFrame | undefined {
  // The functions of the engine, such as Array.forEach, have no file.
  if (!file || /^(node:|<anonymous>$|native$)/.test(file)) return undefined
  const path = file.startsWith('file:') ? (attempt(() => fileURLToPath(file)) ?? basename(file)) : file
  // A `data:` URL is the whole source of its module.
  const source = path.startsWith('data:') ? {} : {...sourceFileOf(path), path}
  return {function: name.replace(/^(async )?(Object\.)?/, '') || '<anonymous>', ...source, line}
}
