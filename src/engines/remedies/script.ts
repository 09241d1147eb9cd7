// Makes a script of the commands of a step, which is safe to paste into sh or bash.
//
// Each part is a subshell, so that `exit` ends it at the first failure, and leaves the operator's shell open. The first
// part tests every condition, then makes the copy, and only then changes anything.
import {createHash} from 'node:crypto'
import {realpathSync} from 'node:fs'
import {distinct} from '../../base/lists.ts'
import {once} from '../../base/once.ts'
import type {FileTree} from '../../io/node/file-tree.ts'
import {isWithin, linkedFiles} from '../../io/node/linked-files.ts'
import {type Check, COPY, Command, type Commands, sh, WRONG_USER} from './commands.ts'

/** The line between the two parts of a script, at which the operator starts the node. */
export const START_LINE = '# Start the node, and then:'
const FUNCTIONS = [`fail() { printf '%s\\n' "$*" >&2; exit 1; }`, `refuse() { fail "$1" Nothing was changed.; }`]
const DIGEST_LENGTH = 16
const MARKER_ID_LENGTH = 6
const READ_BYTES = 1 << 20
/** A terminal would not show these as they are. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}\u115f\u1160\u3164\uffa0]/u

/** A node's directory, as `wal verify` has found it. */
export class VerifiedDirectory {
  readonly path: string
  /** The place of the first copy, unless the operator chooses another. */
  readonly defaultCopy: string
  readonly tree: FileTree
  readonly #damagedFiles: readonly string[]

  constructor(path: string, tree: FileTree, damagedFiles: readonly string[]) {
    this.path = path
    this.defaultCopy = `${path}.copy`
    this.tree = tree
    this.#damagedFiles = distinct(damagedFiles)
  }

  /** All steps have these checks, so the files are read once. */
  readonly damageIsUnchanged = once(() => areUnchanged(this.#damagedFiles))

  undamaged(paths: readonly string[]): string[] {
    return distinct(paths).filter(path => !this.#damagedFiles.includes(path))
  }
}

export function isScript(lines: readonly string[] | undefined): boolean {
  return lines?.[0] === '('
}

/** The lines of the script. Undefined if a name in it has a character that a terminal hides. */
export function scriptOf(parts: readonly Commands[], dir: VerifiedDirectory): string[] | undefined {
  const stopped = parts.flatMap(({stopped = [], creates = []}) => [...stopped, ...giveToOwner(creates)])
  const started = parts.flatMap(part => part.started ?? [])
  const checks = parts.flatMap(part => part.checks ?? [])
  const preconditions = [...areSet([...checks.map(({test}) => test), ...stopped, ...started]), ...checks]
  const changesAnything = stopped.length + started.length > 0
  const unchanged = changesAnything
    ? [...dir.damageIsUnchanged(), ...areUnchanged(dir.undamaged(parts.flatMap(part => part.dependsOn ?? [])))]
    : []
  const owner = parts.some(({creates = []}) => creates.length > 0) ? [isOwnerOrRoot(dir)] : []
  const place = sh`copy=\${COPY:-${unusedPath(dir.defaultCopy)}}`
  const marker = markerOf([...stopped, ...started])

  const lines = subshell([
    ...linesOf(place),
    ...[...preconditions, ...unchanged, ...owner, isOutside(dir)].flatMap(checkLines),
    ...copyLines(dir.path),
    ...chainLines([...stopped, ...(started.length > 0 ? [sh`touch ${marker}`] : [])]),
  ])
  if (started.length > 0) {
    const isPending = {
      test: sh`test -d ${COPY} && test -f ${marker}`,
      failure: 'This part runs once, after the first has succeeded.',
    }
    const second = [
      ...linesOf(place),
      ...[isPending, ...preconditions].flatMap(checkLines),
      ...chainLines([...started, sh`rm -f ${marker}`]),
    ]
    lines.push(START_LINE, ...subshell(second))
  }
  return INVISIBLE.test(lines.join('')) ? undefined : lines
}

/** This file exists from the end of a script's first part to the end of its second, which may run in another shell. */
function markerOf(commands: readonly Command[]): Command {
  const id = createHash('sha256')
    .update(commands.map(({text}) => text).join())
    .digest('hex')
  return sh`${COPY}.pending-${id.slice(0, MARKER_ID_LENGTH)}`
}

function subshell(body: readonly string[]): string[] {
  return ['(', ...[...FUNCTIONS, ...body].map(line => `  ${line}`), ')']
}

function linesOf({text}: Command): string[] {
  return text.replaceAll('\t', '\\\n    ').split('\n')
}

function checkLines({test, failure}: Check): string[] {
  return linesOf(sh`${test} ||\n  refuse ${failure}`)
}

function copyLines(dir: string): string[] {
  const create = {
    test: sh`mkdir -m 700 ${COPY}`,
    failure: 'Set COPY to a path that does not exist yet, and that you may create.',
  }
  const fill = {
    test: sh`cp -RLp ${`${dir}/.`} ${COPY} && sync`,
    failure: 'The copy is incomplete: remove it, and try again.',
  }
  return [create, fill].flatMap(checkLines)
}

function chainLines(commands: readonly Command[]): string[] {
  if (commands.length === 0) return []
  const chain = new Command(commands.map(({text}) => text).join(' &&\n'))
  const failure = 'A command failed, and no later one ran. The original files are in'
  return linesOf(sh`${chain} ||\n  fail ${failure} ${COPY}`)
}

function areSet(commands: readonly Command[]): Check[] {
  return distinct(commands.flatMap(({variables}) => variables)).map(name => ({
    test: new Command(`test -n "\${${name}-}"`),
    failure: `Set the variable ${name}.`,
  }))
}

/** Positions and losses hold only for the files that were verified, not after an earlier attempt or a start. */
function areUnchanged(paths: readonly string[]): Check[] {
  const failure = 'The files have changed: run chronik wal verify again.'
  const ofKind = (kind: string | undefined): string[] => paths.filter(path => linkedFiles.stat(path)?.kind === kind)
  const checks = [
    ...ofKind(undefined).map(path => ({test: sh`test ! -e ${path}`, failure})),
    ...ofKind('directory').map(path => ({test: sh`test -d ${path}`, failure})),
  ]
  const files = ofKind('file')
  if (files.length === 0) return checks
  const names = oneInEachLine(files)
  // The error message tells a missing file from an empty one.
  return [...checks, {test: sh`cat ${names} 2>&1 |\n  sha256sum | grep -q ${`^${digestOf(files)}`}`, failure}]
}

function digestOf(files: readonly string[]): string {
  const hash = createHash('sha256')
  const buffer = Buffer.alloc(READ_BYTES)
  for (const file of files)
    for (let at = 0, length = READ_BYTES; length === READ_BYTES; at += length) {
      length = linkedFiles.readAt(file, at, buffer)
      hash.update(buffer.subarray(0, length))
    }
  return hash.digest('hex').slice(0, DIGEST_LENGTH)
}

/** A copy inside the directory would copy itself, and could be removed with the damage. */
function isOutside({path, tree}: VerifiedDirectory): Check {
  const own = realpathSync(path)
  const linked = tree.links.map(({target}) => target).filter(target => linkedFiles.stat(target)?.kind === 'directory')
  const dirs = distinct([own, ...linked.filter(target => !isWithin(target, own))])
  const patterns = new Command(dirs.map(dir => sh`${dir}/*`.text).join(' | \t'))
  return {
    test: sh`case $(cd -P "$(dirname ${COPY})" && pwd)/ in\n  ${patterns}) false;; esac`,
    failure: 'Set COPY to a place outside the data directory.',
  }
}

/** It also sets `$owner`. The directory may be a mount point that belongs to root, so its largest file counts. */
function isOwnerOrRoot({path, tree}: VerifiedDirectory): Check {
  const largest = tree.files.reduce((a, b) => (b.bytes > a.bytes ? b : a), {path, bytes: -1})
  const owner = sh`owner=$(ls -ndL ${largest.path} |\n  awk '{print $3 ":" $4}')`
  return {test: sh`${owner} &&\n  case $(id -u) in 0 | "\${owner%:*}") ;; *) false;; esac`, failure: WRONG_USER}
}

function giveToOwner(created: readonly string[]): Command[] {
  if (created.length === 0) return []
  return [sh`{ test "$(id -u)" != 0 || chown -RH "$owner" \t${oneInEachLine(distinct(created))}; }`]
}

function oneInEachLine(paths: readonly string[]): Command {
  return new Command(paths.map(path => sh`${path}`.text).join(' \t'))
}

function unusedPath(path: string): string {
  for (let n = 1; ; n++) {
    const candidate = n > 1 ? `${path}${n}` : path
    if (linkedFiles.stat(candidate) === undefined) return candidate
  }
}
