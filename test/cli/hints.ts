// Checks that the commands in a text work as printed.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect} from 'vitest'
import {projectRoot} from '../helpers/chronik.ts'

interface Manifest {
  commands: Record<
    string,
    {
      id: string
      aliases: string[]
      flags: Record<string, {char?: string}>
      examples?: string[]
      usage?: string
      hidden?: boolean
    }
  >
}
export const manifest = JSON.parse(readFileSync(join(projectRoot, 'oclif.manifest.json'), 'utf8')) as Manifest
export const ids = Object.values(manifest.commands)
  .filter(c => !c.hidden)
  .map(c => c.id)
export const PAGES = ['selectors', 'exit-codes', 'timeouts', 'environment', 'files']

/** Every `chronik …` in a text, without the words around it. */
export function commandsIn(text: string): string[] {
  const found: string[] = []
  for (const line of text.split('\n'))
    for (const [, command] of line.matchAll(
      /(?:^|[\s:`(])(?:npx )?(chronik (?!itself|runs|needs|\d|·)[a-z][^·`]*?)(?=$| {2,}|[`)]| && |, or |\. |\.$)/g,
    ))
      found.push(command.trim())
  return found
}

/** Why a printed command is none: an unknown word or an unknown flag. Undefined: it works as typed. */
export function whyNot(command: string): string | undefined {
  const words = (command.match(/'[^']*'|"[^"]*"|\S+/g) ?? []).slice(1)
  if (words[0] === 'help')
    return words.length === 1 || PAGES.includes(words[1]) || ids.some(id => id.split(':')[0] === words[1])
      ? undefined
      : `no page ${words[1]}`
  const all = Object.values(manifest.commands).flatMap(c =>
    [c.id, ...c.aliases].map(id => ({name: id.split(':'), command: c})),
  )
  const known = all
    .filter(({name}) => name.every((w, i) => words[i] === w))
    .sort((a, b) => b.name.length - a.name.length)[0]
  const noun = all.some(({name}) => name.length === 2 && name[0] === words[0])
  if (!known) return noun && words.length === 1 ? undefined : `no command ${words.slice(0, 2).join(' ')}`
  const flags = known.command.flags
  for (const word of words.slice(known.name.length)) {
    if (word === '--') break
    if (word === '-h' || word === '--help') continue
    if (/^--/.test(word) && !flags[word.slice(2).split('=')[0]]) return `${command}: no flag ${word}`
    if (/^-[a-zA-Z]$/.test(word) && !Object.values(flags).some(f => f.char === word[1]))
      return `${command}: no flag ${word}`
  }
  return undefined
}

export const expectReal = (text: string): void => {
  for (const command of commandsIn(text)) expect(whyNot(command), `in: ${text}`).toBeUndefined()
}
