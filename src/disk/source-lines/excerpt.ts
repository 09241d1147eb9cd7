// Reads the lines around a frame from its source file.
import {readFileSync, statSync} from 'node:fs'
import {isAbsolute, join} from 'node:path'
import type {SourceExcerpt, SourceFrame} from '../../base/contracts/source-lines.ts'
import {knownSecrets} from '../../base/redaction/known-secrets.ts'
import {redactText} from '../../base/secrets.ts'
import {attempt} from './attempt.ts'
import {sourcePathOf} from './lookup.ts'

const LINES = {before: 4, after: 3}
const LINE_CHARACTERS = 160
const FILE_BYTES_MAX = 4 << 20
/** A frame of a JVM has only its package, so its file is looked for in these folders of the project. */
const JVM_ROOTS = ['.', 'src', 'src/main/java', 'src/main/kotlin', 'src/main/scala']

/** Returns undefined if the file is not on this machine, or lacks that line. It never throws. */
export function excerptOf(frame: SourceFrame): SourceExcerpt | undefined {
  const {file, line} = frame
  if (file === undefined || line === undefined) return undefined
  const all = pathsOf(frame, file)
    .map(path => attempt(() => linesIn(path)))
    .find(Boolean)
  if (!all || line > all.length) return undefined
  const firstLine = Math.max(1, line - LINES.before)
  const lines = all
    .slice(firstLine - 1, line + LINES.after)
    .map(text => redactText(knownSecrets.redact(text)).shown.replaceAll('\t', '    ').slice(0, LINE_CHARACTERS))
  return {file, line, firstLine, lines}
}

function pathsOf(frame: SourceFrame, file: string): string[] {
  const path = sourcePathOf(frame)
  if (path !== undefined) return isAbsolute(path) ? [path] : []
  return /\.(java|kt|scala)$/.test(file) ? JVM_ROOTS.map(root => join(root, file)) : []
}

function linesIn(path: string): string[] | undefined {
  const stats = statSync(path)
  return stats.isFile() && stats.size <= FILE_BYTES_MAX ? readFileSync(path, 'utf8').split(/\r?\n/) : undefined
}
