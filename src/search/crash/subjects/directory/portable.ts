// What lets the regression test of a command run in another checkout: relative paths, and the names of its variables.
import {existsSync, readFileSync, statSync} from 'node:fs'
import {dirname, isAbsolute, join, relative, resolve, sep} from 'node:path'
import {systemCode} from '../../../../base/errors.ts'
import {shellWord} from '../../../../base/shell-word.ts'
import {COMMAND_PARTS} from '../../../../lab/request.ts'
import {programsOf} from './shell-programs.ts'

type CommandTexts = Partial<Record<(typeof COMMAND_PARTS)[number], string>>

const SCRIPT_BYTES_MAX = 1 << 20
/** `$NAME` and `${NAME}` in a shell, `env.NAME` in JavaScript, and a quoted name in any language. */
const VARIABLE = /(?<=\$\{?|\benv\.)[A-Za-z_]\w*|(?<=['"])[A-Z][A-Z\d_]+(?=['"])/g
/** The system, a CI service or chronik sets these. */
const GIVEN =
  /^(?:_|PATH|HOME|USER|LOGNAME|SHELL|SHLVL|(?:OLD)?PWD|TMPDIR|TERM|TZ|LANG|HOSTNAME|CI|(?:LC|XDG|CHRONIK|GITHUB|RUNNER)_.*)$/

/** The programs of the project get paths that are relative to `dir`. */
export function withRelativePrograms<T extends CommandTexts>(command: T, dir: string): T {
  const convert = (text: string): string =>
    programsOf(text)
      .filter(({name}) => isAbsolute(name) && isInProject(name, dir))
      .reduceRight((rest, {name, from, to}) => {
        const path = relative(dir, name)
        return rest.slice(0, from) + shellWord(path.startsWith('../') ? path : `./${path}`) + rest.slice(to)
      }, text)
  const parts = COMMAND_PARTS.flatMap(part => (command[part] === undefined ? [] : [[part, convert(command[part])]]))
  return {...command, ...Object.fromEntries(parts)}
}

/** The variables of `env` that these commands mention, or the project's scripts that they start. */
export function variablesIn(commands: readonly string[], dir: string, env: NodeJS.ProcessEnv): string[] {
  const scripts = commands.flatMap(programsOf).map(({name}) => resolve(dir, name))
  const texts = [...commands, ...scripts.filter(path => isInProject(path, dir)).map(scriptAt)]
  const names = new Set(texts.flatMap(text => text.match(VARIABLE) ?? []))
  return [...names].filter(name => Object.hasOwn(env, name) && !GIVEN.test(name)).sort()
}

/** The project is the Git repository around `dir`, or else that directory. */
function isInProject(path: string, dir: string): boolean {
  let root = dir
  while (root !== dirname(root) && !existsSync(join(root, '.git'))) root = dirname(root)
  return path.startsWith((root === dirname(root) ? dir : root) + sep)
}

/** Empty for anything but a readable text file. */
function scriptAt(path: string): string {
  try {
    const stats = statSync(path)
    const text = stats.isFile() && stats.size <= SCRIPT_BYTES_MAX ? readFileSync(path, 'utf8') : ''
    return text.includes('\0') ? '' : text
  } catch (error) {
    if (systemCode(error) === undefined) throw error
    return ''
  }
}
