// Finds the file that a `disk` command is to damage.
import {lstatSync, realpathSync} from 'node:fs'
import {dirname, join, normalize, relative, resolve, sep} from 'node:path'
import type {DamageTarget} from '../../../base/contracts/damage.ts'
import {ChronikError, EXIT, messageOf} from '../../../base/errors.ts'
import {METADATA_GROUP} from '../../../base/ids.ts'
import {directoriesIn, filesIn} from '../../../base/io/node/live-files.ts'
import {oneLine} from '../../../base/one-line.ts'
import type {DiskReader} from '../../../engines/disk/reader.ts'
import {LogFiles, type LogRecord} from './log-files.ts'

const NAMES_SHOWN = 3

export interface ChosenFile {
  file: string
  records(): Iterable<LogRecord>
}

export function chooseFile(dataDir: string, {group, path}: DamageTarget, reader: DiskReader | undefined): ChosenFile {
  const logs = reader && new LogFiles(dataDir, reader)
  const file = path === undefined ? newestSegment(dataDir, group, logs) : namedFile(dataDir, path, group, logs)
  const name = oneLine(path ?? file)
  // Neither a path nor a symbolic link may lead out of the data directory.
  const there = lstatSync(file, {throwIfNoEntry: false})
  if (!there?.isFile()) throw refuse(`${name} is ${there ? 'not a regular file' : 'missing'}.`)
  if (!`${realpathSync(dirname(file))}${sep}`.startsWith(`${realpathSync(dataDir)}${sep}`))
    throw refuse(`${name} is not in ${oneLine(dataDir)}.`)
  return {file, records: () => unlessUndecodable(logs?.recordsIn(file) ?? [])}
}

export function refuse(message: string): ChronikError {
  return new ChronikError('CHRONIK_DAMAGE', EXIT.usage, message)
}

function newestSegment(dataDir: string, group: string | undefined, logs: LogFiles | undefined): string {
  if (!logs)
    throw refuse('The engine has no `disk`, so chronik does not know which file is the log. Name a file with --path.')
  const last = segmentsOf(logs, group).at(-1)
  const log = group === undefined || group === METADATA_GROUP ? 'the metadata log' : oneLine(group)
  if (!last) throw refuse(`${oneLine(dataDir)} contains no segment of ${log}. Name a file with --path.`)
  return last
}

/** The `wal` commands print the end of a path. Where several files have that end, the log decides. */
function namedFile(dataDir: string, path: string, group: string | undefined, logs: LogFiles | undefined): string {
  const exact = resolve(dataDir, path)
  if (lstatSync(exact, {throwIfNoEntry: false})) return exact
  const all = filesBelow(dataDir).filter(file => (sep + relative(dataDir, file)).endsWith(sep + normalize(path)))
  if (all.length < 2 && group === undefined) return all[0] ?? exact
  const folders = new Set(logs ? segmentsOf(logs, group).map(dirname) : [])
  const ofLog = all.filter(file => folders.has(dirname(file)))
  // A name without a directory must not select a file of another log than the one that was asked for.
  const found = ofLog.length > 0 ? ofLog : all.length > 1 || path.includes(sep) ? all : []
  if (found.length < 2) return found[0] ?? exact
  const names = found.slice(0, NAMES_SHOWN).map(file => relative(dataDir, file))
  throw refuse(oneLine(`${path} matches ${found.length} files. Give more of its path, such as ${names.join(' or ')}.`))
}

function segmentsOf(logs: LogFiles, group: string | undefined): string[] {
  try {
    return logs.segmentsOf(group)
  } catch (error) {
    throw refuse(`The log cannot be read: ${oneLine(messageOf(error))} Give a file's whole path with --path.`)
  }
}

/** An engine's reader may throw on files that are damaged already. The records only choose the default byte. */
function* unlessUndecodable(records: Iterable<LogRecord>): Generator<LogRecord> {
  try {
    yield* records
  } catch (error) {
    if (!(error instanceof ChronikError)) throw error
  }
}

/** It follows no link. */
function filesBelow(dir: string): string[] {
  const withoutLinks = (names: string[]): string[] =>
    names.map(name => join(dir, name)).filter(path => !lstatSync(path, {throwIfNoEntry: false})?.isSymbolicLink())
  return [...withoutLinks(filesIn(dir)), ...withoutLinks(directoriesIn(dir)).flatMap(filesBelow)]
}
