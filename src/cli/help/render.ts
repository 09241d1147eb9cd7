import type {Command, Config} from '@oclif/core'
import {WIDTH, wrap} from '../terminal.ts'

/** The manifest's data for a command, which is enough to print its help without importing it. */
type CommandInfo = Pick<
  Command.Loadable,
  'id' | 'summary' | 'description' | 'flags' | 'usage' | 'examples' | 'aliases' | 'hidden'
>

const COMMON = ['cluster', 'dir', 'json', 'quiet', 'yes', 'timeout', 'no-color', 'help']

/** The help of one command: usage, summary, flags, examples and the common flags. */
export function commandHelp(command: CommandInfo, all: readonly CommandInfo[]): string {
  const name = command.id.replaceAll(':', ' ')
  const usage = [command.usage ?? ''].flat().map(line => `chronik ${name} ${line}`.trimEnd())
  const parts = [wrapUsage(usage[0]), ...usage.slice(1).map(line => wrapUsage(line))]
  const lines = [parts.join('\n'), '', wrap(command.summary ?? '', 0)]
  if (command.description) lines.push('', ...command.description.split('\n').map(line => wrap(line, 0)))
  lines.push(...flagLines(command))
  const examples = [command.examples ?? []].flat().map(e => (typeof e === 'string' ? e : e.command))
  if (examples.length > 0) lines.push('', ...examples.map(e => `  ${e}`))
  const subcommands = all.filter(c => !c.hidden && c.id.startsWith(`${command.id}:`))
  if (subcommands.length > 0) lines.push('', 'Subcommands:', ...commandRows(subcommands))
  if (command.aliases?.length)
    lines.push('', `Alias: chronik ${command.aliases.join(', chronik ').replaceAll(':', ' ')}`)
  if (COMMON.slice(0, 3).every(flag => command.flags?.[flag])) lines.push('', EVERYWHERE)
  return `${lines.join('\n')}\n`
}

/** The command's own flags, under a heading for each `helpGroup`. */
function flagLines(command: CommandInfo): string[] {
  const own = Object.entries(command.flags ?? {}).filter(([name, flag]) => !COMMON.includes(name) && !flag.hidden)
  const rows = own.map(([name, flag]) => {
    const value = flag.type === 'option' ? ` ${flag.helpValue ?? 'VALUE'}${flag.multiple ? ' …' : ''}` : ''
    return {head: `  ${flag.char ? `-${flag.char}, ` : '    '}--${name}${value}`, flag}
  })
  const column = Math.min(30, Math.max(...rows.map(row => row.head.length)) + 2)
  const line = ({head, flag}: (typeof rows)[number]): string => {
    const text = wrap(flag.summary ?? flag.description ?? '', column)
    return head.length + 2 > column ? `${head}\n${text}` : head.padEnd(column) + text.slice(column)
  }
  return [...new Set(rows.map(row => row.flag.helpGroup))].flatMap(group => [
    '',
    ...(group === undefined ? [] : [`${group}:`]),
    ...rows.filter(row => row.flag.helpGroup === group).map(line),
  ])
}

const EVERYWHERE = `Global flags: -c, --cluster NAME   --dir DIR   --json   -q, --quiet   -y, --yes
              --timeout DUR (see help timeouts)   --no-color   -h, --help`

/** Lists the commands of a topic, such as `cluster` or `wal`. */
export function topicHelp(config: Config, topic: string): string | undefined {
  const found = config.commands.filter(c => !c.hidden && c.id.startsWith(`${topic}:`))
  if (found.length === 0) return undefined
  const about = config.topics.find(t => t.name === topic)?.description
  return `${about ? `${about}\n\n` : ''}${commandRows(found).join('\n')}\n`
}

function commandRows(commands: readonly CommandInfo[]): string[] {
  const found = commands.map(c => ({name: `chronik ${c.id.replaceAll(':', ' ')}`, summary: c.summary ?? ''}))
  const width = Math.max(...found.map(f => f.name.length)) + 3
  return found.map(f => `  ${f.name.padEnd(width)}${wrap(f.summary, width + 2).slice(width + 2)}`)
}

/** A usage line is broken between its bracketed parts. */
function wrapUsage(usage: string): string {
  const parts = usage.match(/\[[^\]]*\](?:\.\.\.)?|\S+/g) ?? []
  const lines: string[] = []
  let line = ''
  for (const part of parts) {
    if (line && line.length + 1 + part.length > WIDTH) {
      lines.push(line)
      line = `    ${part}`
    } else line = line ? `${line} ${part}` : part
  }
  lines.push(line)
  return lines.join('\n')
}
