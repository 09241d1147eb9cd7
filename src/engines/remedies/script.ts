// Makes a script of the commands of a step, which is safe to paste into sh or bash, and to paste again after a failure.
//
// Each part is a subshell, so that `exit` ends it at the first failure, and leaves the operator's shell open. The first
// part tests every condition, then makes the copy, and only then changes anything.
//
// The progress is in a file beside the copy, which exists only once the copy is complete. It has the number of each
// action that is done, and ends with a checksum of the directory's listing, so that a repetition notices if a broker
// has run in between. A repetition runs an unfinished action from its beginning.

import {createHash} from 'node:crypto'
import {realpathSync} from 'node:fs'
import {basename, dirname, join} from 'node:path'
import type {FileTree} from '../../base/io/node/file-tree.ts'
import {isWithin, linkedFiles} from '../../base/io/node/linked-files.ts'
import {filesIn} from '../../base/io/node/live-files.ts'
import {unusedPath} from '../../base/io/node/make-folder.ts'
import {distinct} from '../../base/lists.ts'
import {once} from '../../base/once.ts'
import {all, type Check, COPY, Command, type Commands, inCopy, sh, WRONG_USER} from './commands.ts'
import {type BrokerProcess, everythingIn, usersFunction} from './users.ts'

/** The line between the two parts of a script, at which the operator starts the node. */
export const START_LINE = '# Start the node, and then:'
const FUNCTIONS = [
  `fail() { printf '%s\\n' "$*" >&2; exit 1; }`,
  `refuse() { fail "$@" Nothing was changed.; }`,
  `is_done() { grep -qx "$1" "$progress"; }`,
  `set_done() { sync && echo "$1" >> "$progress"; }`,
].map(text => new Command(text))
const PROGRESS = new Command('"$progress"')
/** The same file has this name from the end of the first part to the end of the second. */
const SECOND_PROGRESS = new Command('"$progress.start"')
const STANDARD_TOOLS = 'awk cp dd df du find grep sed sha256sum stat tr truncate'
/** Elsewhere, neither a process that uses the directory nor a change of its files would be noticed. */
const IS_LINUX: Check = {
  test: sh`test -f /proc/self/maps && stat -Lc %y / > /dev/null 2>&1`,
  failure: 'These commands need Linux, with /proc and a stat that has -c.',
}
/** The inode of the initial PID namespace, from which every process is visible. */
const INITIAL_NAMESPACE = 'pid:[4026531836]'
/** By default, Kafka writes a checkpoint every 5 s, even while it is idle. */
const WATCH_SECONDS = 6
const DIGEST_LENGTH = 16
const STEP_ID_LENGTH = 6
const READ_BYTES = 1 << 20
/** A terminal would not show these as they are. */
const INVISIBLE = /[\p{C}\p{Zl}\p{Zp}\u115f\u1160\u3164\uffa0]/u

/** A node's directory, as `wal verify` has found it. */
export class VerifiedDirectory {
  readonly path: string
  /** The place of the first copy, unless the operator chooses another. */
  readonly defaultCopy: string
  readonly tree: FileTree
  readonly broker: BrokerProcess | undefined
  readonly #damagedFiles: readonly string[]

  constructor(path: string, tree: FileTree, damagedFiles: readonly string[], broker?: BrokerProcess) {
    this.path = path
    this.defaultCopy = defaultCopyOf(path)
    this.tree = tree
    this.broker = broker
    this.#damagedFiles = distinct(damagedFiles)
  }

  /** All steps have these checks, so the files are read once. */
  readonly damageIsUnchanged = once(() => areUnchanged(this.#damagedFiles))

  undamaged(paths: readonly string[]): string[] {
    return distinct(paths).filter(path => !this.#damagedFiles.includes(path))
  }
}

function defaultCopyOf(dir: string): string {
  return `${dir}.copy`
}

/** Says whether a step has made this directory as a copy of `dir`. Later copies have a number. */
export function isCopyOf(path: string, dir: string): boolean {
  return path.replace(/\d+$/, '') === defaultCopyOf(dir)
}

export function isScript(lines: readonly string[] | undefined): boolean {
  return lines?.[0] === '('
}

/** The progress files of the steps on `dir` that have not ended, if their copies are in the default place. */
export function unfinishedSteps(dir: string): string[] {
  const prefix = defaultCopyOf(basename(dir))
  return filesIn(dirname(dir))
    .filter(name => name.startsWith(prefix) && /^\d*\.step-[\da-f]+(\.start)?$/.test(name.slice(prefix.length)))
    .map(name => join(dirname(dir), name))
}

/** The lines of the script. Undefined if a name in it has a character that a terminal hides. */
export function scriptOf(parts: readonly Commands[], dir: VerifiedDirectory): string[] | undefined {
  const stopped = parts
    .map(({stopped = [], creates = []}) => [...stopped, ...giveToOwner(creates)])
    .filter(commands => commands.length > 0)
    .map(all)
  const started = parts.flatMap(part => part.started ?? [])
  const [checks, whileStopped, whileStarted, atFirst] = (
    ['checks', 'whileStopped', 'whileStarted', 'atFirst'] as const
  ).map(kind => withoutRepeats(parts.flatMap(part => part[kind] ?? [])))
  const tests = [...checks, ...whileStopped, ...whileStarted, ...atFirst].map(({test}) => test)
  const preconditions = [...areSet([...tests, ...stopped, ...started]), ...checks]
  const actions = [...stopped, ...started]
  const unchanged =
    actions.length > 0
      ? [...dir.damageIsUnchanged(), ...areUnchanged(dir.undamaged(parts.flatMap(part => part.dependsOn ?? [])))]
      : []
  const owner = parts.some(({creates = []}) => creates.length > 0) ? [isOwnerOrRoot(dir)] : []
  const place = sh`copy=\${COPY:-${unusedPath(dir.defaultCopy, '')}}\nprogress=$copy.step-${idOf(actions)}`
  const room = parts.flatMap(part => part.writes ?? [])

  const lines = subshell([
    ...changeFunction(stopped, 0, 'Paste these lines again before you start the node.'),
    ...FUNCTIONS,
    place,
    ...(started.length > 0 ? [sh`if ${exists(SECOND_PROGRESS)}; then exit 0; fi`] : []),
    required(IS_LINUX),
    ...functionsFor(dir),
    sh`for tool in ${new Command(STANDARD_TOOLS)}
do command -v $tool > /dev/null || refuse $tool is not on PATH.; done`,
    sh`require_stopped`,
    ...[...preconditions, ...owner, ...whileStopped].map(required),
    sh`if ${exists(PROGRESS)}; then`,
    indented(requireNoOtherChange()),
    sh`else`,
    ...[...unchanged, ...atFirst, isOutside(dir)].map(required).map(indented),
    ...makeCopy(dir, room).map(indented),
    sh`fi`,
    sh`trap 'test ! -f ${PROGRESS} || listing >> ${PROGRESS}' EXIT`,
    ...(stopped.length > 0 ? [sh`change`] : []),
    started.length > 0 ? sh`mv -f ${PROGRESS} ${SECOND_PROGRESS}` : sh`rm -f ${PROGRESS}`,
  ])
  if (started.length > 0) {
    const isPending = {test: exists(PROGRESS), failure: 'This part runs once, after the first has succeeded.'}
    const second = [
      ...changeFunction(started, stopped.length, 'Paste this part again.'),
      ...FUNCTIONS,
      sh`${place}.start`,
      ...[isPending, ...preconditions, ...whileStarted].map(required),
      sh`change`,
      sh`rm -f ${PROGRESS}`,
    ]
    lines.push(START_LINE, ...subshell(second))
  }
  return INVISIBLE.test(lines.join('')) ? undefined : lines
}

function idOf(actions: readonly Command[]): string {
  return createHash('sha256')
    .update(actions.map(({text}) => text).join())
    .digest('hex')
    .slice(0, STEP_ID_LENGTH)
}

function exists(progress: Command): Command {
  return sh`test -d ${COPY} && test -f ${progress}`
}

function subshell(body: readonly Command[]): string[] {
  const lines = body.flatMap(({text}) => text.replaceAll('\t', '\\\n    ').split('\n'))
  return ['(', ...lines.map(line => `  ${line}`), ')']
}

function indented({text}: Command): Command {
  return new Command(`  ${text.replace(/[\n\t]/g, '$&  ')}`)
}

function withoutRepeats(checks: readonly Check[]): Check[] {
  return [...new Map(checks.map(check => [check.test.text, check])).values()]
}

function required({test, failure}: Check): Command {
  return sh`${test} ||\n  refuse ${failure}`
}

function functionsFor({path, broker}: VerifiedDirectory): Command[] {
  return [
    sh`trap 'exit 1' HUP INT TERM`,
    sh`listing() {
  ${everythingIn(path)} -exec stat -Lc '%n %s %y' {} + |
    sort | sha256sum
}`,
    // It leaves a tenth more, so that the copy does not fill a disk that other programs need.
    sh`fits() {
  { du -skL "$1" 2> /dev/null; df -Pk "$2" | tail -n 1; } |
    awk -v more="$3" 'NR == 1 { need = $1 * 1.1 + more } { free = $4 }
      END { exit NR != 2 || free < need }'
}`,
    usersFunction(path, broker),
    sh`require_stopped() {
  found=$(users_of) || refuse 'The processes cannot be listed.'
  case $found in *[0-9a-z]*) ;; *) return;; esac
  found=$(echo "$found" | sort -u)
  test "$(echo "$found" | grep -cv '^?')" = 0 ||
    refuse 'Stop the node. These processes use the directory:' \t  $(echo "$found" | grep -v '^?')
  test "\${NODE_IS_STOPPED-}" = yes ||
    refuse 'These processes may use the directory:' \t  $(echo "$found" | tr -d '?'). \t  'Run this as root, or set NODE_IS_STOPPED=yes if you are sure.'
}`,
  ]
}

/** A broker that has run on the half-changed files has written data that the remaining actions would destroy. */
function requireNoOtherChange(): Command {
  return sh`case $(tail -n 1 ${PROGRESS}) in continue | "$(listing)") ;; *) false;; esac ||
  refuse 'The directory has changed since this step stopped: verify it, and' \t${COPY}. 'If the node has not run since, add the line "continue" to' \t${PROGRESS}.`
}

/** An incomplete copy is removed. Where processes may be hidden, a broker also shows by what it writes meanwhile. */
function makeCopy({path, tree}: VerifiedDirectory, writes: ReadonlyArray<Required<Commands>['writes']>): Command[] {
  const copy = sh`cp -RLp ${`${path}/.`} ${COPY}`
  // Only root can read lost+found, so cp fails on it for any other user.
  const complete = tree.hasLostAndFound ? sh`{ ${copy} ||\n  diff -r -x lost+found ${path} ${COPY}; }` : copy
  const seesAll = sh`test "$(id -u) $(readlink /proc/self/ns/pid)" = ${`0 ${INITIAL_NAMESPACE}`}`
  return [
    sh`before=$(listing)`,
    required({
      test: sh`mkdir -m 700 ${COPY}`,
      failure: 'Set COPY to a path that does not exist yet, and that you may create.',
    }),
    sh`trap 'rm -rf ${COPY} ${PROGRESS}' EXIT`,
    required({
      test: sh`fits ${`${path}/`} ${COPY} 0`,
      failure: 'The copy does not fit: set COPY to a path on another disk.',
    }),
    required({test: sh`${complete} && sync`, failure: 'The copy has failed, and is removed.'}),
    ...writes.map(({like, moreKiB, into}) =>
      required({
        test: sh`fits ${like} \t${into} ${moreKiB}`,
        failure: `There is no room for the new files in ${into}.`,
      }),
    ),
    sh`${seesAll} ||\n  sleep ${WATCH_SECONDS}`,
    sh`require_stopped`,
    required({
      test: sh`test "$before" = "$(listing)"`,
      failure: 'A process is writing to the directory: stop the node.',
    }),
    required({
      test: sh`rm -f ${SECOND_PROGRESS} && echo "$before" > ${PROGRESS}`,
      failure: 'The progress cannot be saved beside the copy.',
    }),
  ]
}

/** It comes first, so that the operator can read what the step does. `before`: the number of earlier actions. */
function changeFunction(actions: readonly Command[], before: number, advice: string): Command[] {
  if (actions.length === 0) return []
  const blocks = actions.map(
    (action, i) =>
      sh`is_done ${before + i + 1} || {\n${indented(sh`${action} &&\nset_done ${before + i + 1}`)}\n} || stop`,
  )
  return [
    sh`change() {`,
    ...blocks.map(indented),
    sh`}`,
    sh`# The other lines check, copy and keep the progress.`,
    sh`stop() { fail 'A command failed.' \t${advice} \t'The original files are in' ${COPY}; }`,
  ]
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
  // An earlier attempt may have removed that file.
  const owner = sh`owner=$(stat -Lc %u:%g ${largest.path} 2> /dev/null ||\n  stat -Lc %u:%g ${inCopy(largest.path, path)})`
  return {test: sh`${owner} &&\n  case $(id -u) in 0 | "\${owner%:*}") ;; *) false;; esac`, failure: WRONG_USER}
}

function giveToOwner(created: readonly string[]): Command[] {
  if (created.length === 0) return []
  return [sh`{ test "$(id -u)" != 0 || chown -RH "$owner" \t${oneInEachLine(distinct(created))}; }`]
}

function oneInEachLine(paths: readonly string[]): Command {
  return new Command(paths.map(path => sh`${path}`.text).join(' \t'))
}
