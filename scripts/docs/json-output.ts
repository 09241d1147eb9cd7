import {readFileSync} from 'node:fs'
import {anchor} from './markdown.ts'

/** The description of each command's `--json` output, by the command's name. json-output.md has the texts. */
export function jsonOutputs(commands: readonly string[]): Map<string, string> {
  const [, ...sections] = readFileSync(new URL('json-output.md', import.meta.url), 'utf8').split(/^## /m)
  const outputs = new Map<string, string>()
  for (const section of sections) {
    const [heading, ...lines] = section.split('\n')
    const [first, ...others] = heading.split(', ')
    outputs.set(first, `**JSON:** ${lines.join('\n').trim()}`)
    for (const name of others) outputs.set(name, `**JSON:** as for [${first}](#${anchor(first)}).`)
  }
  const unknown = [...outputs.keys()].filter(name => !commands.includes(name))
  if (unknown.length > 0) throw new Error(`json-output.md names commands that do not exist: ${unknown.join(', ')}`)
  return outputs
}
