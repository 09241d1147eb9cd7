// Finds the programs that a shell command starts.
import {statSync} from 'node:fs'
import {basename, resolve} from 'node:path'
import {shellWord} from '../../../../base/shell-word.ts'

/** A comment, a redirection with its target, an operator, or a word. */
const WORD = /(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|\$(?!\()|[^\s'"\\;&|()<>`$])+/s.source
const TOKEN = new RegExp(
  `#[^\\n]*|\\d*[<>][<>&|-]*[ \\t]*(?:${WORD})?|(?<operator>\\$\\(|[;&|()\`\\n])|(?<word>${WORD})`,
  'gs',
)
const HERE_DOCUMENT = /(<<-?[ \t]*['"\\]?(\w+)['"]?[^\n]*\n)(.*?)(?=^\t*\2$)/gms
/** The next word is a command again. */
const KEYWORD = /^(?:[!{]|if|then|elif|else|while|until|do|[A-Za-z_]\w*=.*)$/s
/** Its first argument that is no option or number is a program or a script. */
const LAUNCHER =
  /^(?:exec|command|env|time|nice|timeout|stdbuf|xargs|source|\.|(?:ba|da|z|k)?sh|node|tsx|bun|python[\d.]*|perl|ruby|php|lua[\d.]*|java)$/
const SHELL = /sh$/
const OPTION = /^(?:-.*|[\d.]+[smhd]?)$/s
/** After these options come code, a module, an output file or data, and no script. */
const NO_SCRIPT = {shell: /^-(?:\w*[cs])?$/, other: /^-(?:\w*[ceEmop]|-eval|-print)?$/}

interface ProgramWord {
  /** Without its quotes. */
  name: string
  from: number
  to: number
}

/**
 * The commands, and the scripts that they give to an interpreter. No other argument is one, because it may name a file
 * that the command changes.
 */
export function programsOf(command: string): ProgramWord[] {
  const code = command.replace(HERE_DOCUMENT, (_, head, _end, body) => head + body.replace(/[^\n]/g, ' '))
  const programs: ProgramWord[] = []
  let isProgram = true
  for (const {groups: {operator, word} = {}, index} of code.matchAll(TOKEN)) {
    // Arguments may follow a command substitution.
    if (operator) isProgram = operator !== ')' && (operator !== '`' || isOpening(code, index))
    if (!word || !isProgram || KEYWORD.test(word)) continue
    if (OPTION.test(word)) {
      isProgram = !(SHELL.test(basename(programs.at(-1)?.name ?? '')) ? NO_SCRIPT.shell : NO_SCRIPT.other).test(word)
      continue
    }
    const name = word.replace(/'([^']*)'|"([^"]*)"|\\(.)/gs, '$1$2$3')
    programs.push({name, from: index, to: index + word.length})
    isProgram = LAUNCHER.test(basename(name))
  }
  return programs
}

function isOpening(code: string, backquoteAt: number): boolean {
  return code.slice(0, backquoteAt).split('`').length % 2 === 1
}

/** Gives an absolute path to each program that is written as `./name` or `../name`, and is a file in `dir`. */
export function withAbsolutePrograms(command: string, dir: string): string {
  return programsOf(command)
    .filter(({name}) => /^\.\.?\//.test(name) && isFile(resolve(dir, name)))
    .reduceRight(
      (text, {name, from, to}) => text.slice(0, from) + shellWord(resolve(dir, name)) + text.slice(to),
      command,
    )
}

function isFile(path: string): boolean {
  try {
    return statSync(path).isFile()
  } catch {
    return false
  }
}
