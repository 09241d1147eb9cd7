import {readFileSync} from 'node:fs'
import type {Command, Interfaces} from '@oclif/core'
import {BaseCommand} from '../../src/cli/base.ts'
import {HELP_PAGES} from '../../src/cli/help/pages.ts'
import {nodeFlags} from '../../src/cli/nodes.ts'
import {jsonOutputs} from './json-output.ts'
import {anchor, code, codeBlock, generatedPage, prose, table} from './markdown.ts'

type Flag = Command.Flag.Cached

/** Renders the command reference from the oclif manifest of the current build. */
export function commandsPage(): string {
  const manifest: Interfaces.Manifest = JSON.parse(
    readFileSync(new URL('../../oclif.manifest.json', import.meta.url), 'utf8'),
  )
  const commands = Object.keys(manifest.commands)
    .sort()
    .map(id => manifest.commands[id])
    .filter(command => !command.hidden)
  const common = commands.flatMap(command => Object.values(command.flags)).filter(isCommon)
  const json = jsonOutputs(commands.map(({id}) => spaced(id)))
  return generatedPage('Commands', [
    '`chronik COMMAND --help` prints the same usage and flags. Durations (DUR) need a unit, as in `200ms`, `5s` or `1m`.',
    table(
      ['Command', 'Description'],
      commands.map(({id, summary = ''}) => [`[${spaced(id)}](#${anchor(spaced(id))})`, prose(summary)]),
    ),
    '## Common flags',
    flagTable([...new Map(common.map(flag => [flag.name, flag])).values()]),
    '## JSON output',
    'With `--json`, a command prints one object, or one per line for lists and streams. Its section below lists the fields. Nodes are numbers. An unknown value is `null`, or is absent if its field is marked with `?`.',
    'If a command fails, its standard output has only complete lines, and its standard error has `{error: {code, message, next?, reason?, exitCode}}`. For the code `CHRONIK_MEMBERS`, `reason` is `refused` or `not committed`.',
    ...commands.flatMap(command => [...commandSection(command), json.get(spaced(command.id)) ?? '']),
    ...Object.entries(HELP_PAGES).flatMap(([name, render]) => [`## help ${name}`, codeBlock(render())]),
  ])
}

function commandSection(command: Command.Cached): string[] {
  const name = spaced(command.id)
  const usage = [command.usage ?? ''].flat().map(line => `chronik ${name} ${line}`.trimEnd())
  const aliases = command.aliases.map(alias => code(`chronik ${spaced(alias)}`))
  const examples = (command.examples ?? []).map(example => (typeof example === 'string' ? example : example.command))
  const selectsNodes = Object.keys(nodeFlags).every(flag => flag in command.flags)
  const isOwn = (flag: Flag): boolean => !flag.hidden && !isCommon(flag) && !(selectsNodes && isSelector(flag))
  return [
    `## ${name}`,
    prose(command.summary ?? ''),
    codeBlock(usage.join('\n')),
    ...(command.description ?? '').split('\n').map(prose),
    aliases.length > 0 ? `Alias: ${aliases.join(', ')}` : '',
    selectsNodes ? 'Takes the [node selectors](#help-selectors).' : '',
    flagTable(Object.values(command.flags).filter(isOwn)),
    examples.length > 0 ? codeBlock(examples.join('\n'), 'sh') : '',
  ]
}

/** A command that redefines a common flag lists it as its own. */
function isCommon(flag: Flag): boolean {
  return Object.entries(BaseCommand.baseFlags).some(
    ([name, {summary}]) => name === flag.name && summary === flag.summary,
  )
}

function isSelector(flag: Flag): boolean {
  return Object.entries(nodeFlags).some(([name, {summary}]) => name === flag.name && summary === flag.summary)
}

function flagTable(flags: Flag[]): string {
  return table(
    ['Flag', 'Description'],
    flags.map(flag => [code(flagSyntax(flag)), prose(flag.summary ?? flag.description ?? '')]),
  )
}

function flagSyntax(flag: Flag): string {
  const names = flag.char ? `-${flag.char}, --${flag.name}` : `--${flag.name}`
  if (flag.type === 'boolean') return names
  return `${names} ${flag.helpValue ?? flag.options?.join('|') ?? 'VALUE'}${flag.multiple ? ' …' : ''}`
}

function spaced(id: string): string {
  return id.replaceAll(':', ' ')
}
