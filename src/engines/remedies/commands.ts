// The shell commands that remedies are made of.
import {relative} from 'node:path'
import {shellWord} from '../../base/shell-word.ts'

/** A value that the operator supplies in a variable of the shell. */
export class Variable {
  readonly name: string

  constructor(name: string) {
    this.name = name
  }
}

/** A command, or a part of one, whose values are quoted already. A tab marks where it continues on the next line. */
export class Command {
  readonly text: string
  /** The names of the variables that the operator must set for it. */
  readonly variables: readonly string[]

  constructor(text: string, variables: readonly string[] = []) {
    this.text = text
    this.variables = variables
  }
}

export type Word = string | number | Variable | Command

/** A condition that is tested before anything is changed. */
export interface Check {
  test: Command
  /** The message if the test fails. */
  failure: string
}

/**
 * A script is repeated after a failure, also of a command that has taken effect. So `stopped` as a whole, and each of
 * `started`, must give the same result when it runs again from any point. All checks but `atFirst` must still hold.
 */
export interface Commands {
  /** Of tools and the operator's values. Both parts of a script test them. */
  checks?: Check[]
  /** Of the cluster's health, before the commands of `stopped`, and before those of `started`. */
  whileStopped?: Check[]
  whileStarted?: Check[]
  /** Conditions that the commands themselves end. A repetition after the copy skips them. */
  atFirst?: Check[]
  /** These run after the copy, while the node is stopped. */
  stopped?: Command[]
  /** These run once the operator has started the node. */
  started?: Command[]
  /** `stopped` needs room in the directory `into`: as much as the file `like` takes, and `moreKiB`. */
  writes?: {like: Word; moreKiB: number; into: string}
  /** The paths that `stopped` may create. They get the owner of the broker's files. */
  creates?: string[]
  /** Undamaged files on which the stated loss depends. Like the damaged ones, they must not have changed. */
  dependsOn?: string[]
}

export const WRONG_USER = 'Run this as root, or as the owner of the files.'

/** The place of the copy, which the script has in a variable of its own. */
export const COPY = new Command('"$copy"')

/** Makes a command, and quotes its values for a shell. */
export function sh(template: TemplateStringsArray, ...values: Array<Word | readonly Word[]>): Command {
  const text = String.raw({raw: template}, ...values.map(value => [value].flat().map(quoted).join(' ')))
  const variables = values.flat().flatMap(word => {
    if (word instanceof Command) return word.variables
    return word instanceof Variable ? [word.name] : []
  })
  return new Command(text, variables)
}

function quoted(word: Word): string {
  if (word instanceof Command) return word.text
  if (word instanceof Variable) return `"$${word.name}"`
  // Line breaks and tabs structure the commands, so those of a name become another invisible character.
  return shellWord(`${word}`.replace(/[\n\t]/g, '\0')).replace(/^~.*/, "'$&'")
}

/** It stops at the first command that fails. */
export function all(commands: readonly Command[]): Command {
  return new Command(
    commands.map(({text}) => text).join(' &&\n'),
    commands.flatMap(({variables}) => variables),
  )
}

/**
 * Runs `command` only if the output of `query` has a line that matches, or only if it has none. Either may fail.
 * `pattern`: options of grep, with `-e`. One more line always matches, so that a failure does not count as no match.
 */
export function ifListed(query: Command, pattern: Command, listed: boolean, command: Command): Command {
  const count = sh`$(printf '%s\\n' "$list" 'the end' | \tgrep -c ${pattern} -e 'the end')`
  const [none, any] = listed ? [sh`:`, command] : [command, sh`:`]
  return sh`list=$(${query}) &&\ncase ${count} in\n  '' | 0) false;;\n  1) ${none};;\n  *) ${any};;\nesac`
}

/** "Set A and B.", for those of the values that the files do not show. */
export function toSet(...values: readonly Word[]): string {
  const names = new Set(values.filter(value => value instanceof Variable).map(({name}) => name))
  return names.size > 0 ? ` Set ${new Intl.ListFormat('en').format(names)}.` : ''
}

/** The counterpart in the copy of a file below `dir`. */
export function inCopy(file: string, dir: string): Command {
  return sh`${COPY}/${relative(dir, file)}`
}

/** `-f` also overrides an alias that would ask first, and would succeed if the answer is no. */
export function removeFile(file: string): Command {
  return sh`rm -f ${file}`
}

/** Of a symbolic link, it removes only the link. */
export function removeTree(path: string): Command {
  return sh`rm -rf ${path}`
}

/** The directory itself stays, because it may be a mount point or a link to another disk. */
export function emptyDirectory(dir: string): Command {
  return sh`find ${`${dir}/`} -mindepth 1 -maxdepth 1 \t! -name lost+found -exec rm -rf {} +`
}

/** The format with which `printf` writes these bytes. */
export function octal(bytes: Uint8Array): string {
  return [...bytes].map(byte => `\\${byte.toString(8)}`).join('')
}

/** The bytes go through a file, because a pipeline would hide a failure of its first command. */
export function overwrite(file: string, at: number, bytes: Uint8Array): Command {
  const source = sh`${COPY}.bytes`
  return all([
    sh`printf ${octal(bytes)} > ${source}`,
    sh`dd if=${source} bs=1 seek=${at} conv=notrunc \tof=${file}`,
    sh`rm -f ${source}`,
  ])
}

/** Rewrites a file below `dir` from its counterpart in the copy, without these ranges of bytes. */
export function cutOut(file: string, ranges: ReadonlyArray<{at?: number; bytes?: number}>, dir: string): Command[] {
  const commands: Command[] = []
  let size = 0
  let from = 0
  for (const {at = 0, bytes = 0} of [...ranges].sort((a, b) => (a.at ?? 0) - (b.at ?? 0))) {
    size += Math.max(0, at - from)
    from = Math.max(from, at + bytes)
    commands.push(sh`truncate -s ${size} ${file}`, sh`tail -c ${`+${from + 1}`} ${inCopy(file, dir)} \t>> ${file}`)
  }
  return commands
}

export function isInstalled(program: string): Check {
  return {test: sh`command -v ${program} > /dev/null`, failure: `${program} is not on PATH.`}
}

/** `option`: a text that the help of `command` has only in the releases that can run it. */
export function hasCommand(program: string, command: string, option: string): Check[] {
  const test = sh`${program} ${command.split(' ')} --help 2>&1 |\n  grep -qF -e ${option}`
  return [isInstalled(program), {test, failure: `This release of ${program} is too old: it lacks ${option}.`}]
}

/** For a directory that is emptied only after the cluster has been changed. */
export function isWritable(dir: string): Check {
  return {test: sh`test -w ${dir}`, failure: WRONG_USER}
}
