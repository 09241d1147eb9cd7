// The steps of `wal verify`, as an operator reads them.
import {execa} from 'execa'
import {detect} from '../../src/cli/wal/inspect-command.ts'
import {verify} from '../../src/cli/wal/verify.ts'
import type {NextStep} from '../../src/engines/api.ts'
import {START_LINE} from '../../src/engines/remedies.ts'

export interface PrintedStep {
  /** The ids of its remedies, from `--json`, joined by `+`. */
  id: string
  text: string
  /** The commands before and after the start of the node. Empty for a step in words. */
  scripts: string[]
  loses: string
}

export async function printedSteps(path: string): Promise<PrintedStep[]> {
  const [lines, rows]: [string[], Array<{nextSteps?: NextStep[]}>] = [[], []]
  for (const asJson of [false, true]) {
    const screen = {asJson, out: (line: string) => lines.push(line), json: (row: object) => rows.push(row)}
    const inspection = {targets: [path], cluster: '', dir: path, group: undefined, ...screen}
    await verify(await detect([{name: path, path}]), inspection)
  }
  const [, ...steps] = lines.join('\n').split('\n\nNot checked')[0].split('\n- ')
  return steps.map((step, i) => {
    const [before, after] = step.split('\n  This loses ')
    const commands = before.split('\n').filter(line => line.startsWith('    '))
    return {
      id: rows[0].nextSteps?.[i].remedies?.join('+') ?? '',
      text: before.split('\n    ')[0].replace(/\s+/g, ' '),
      scripts: commands.length > 0 ? commands.join('\n').split(START_LINE) : [],
      loses: after.replace(/\n +https:.*/, '').replace(/\s+/g, ' '),
    }
  })
}

export async function runScript(script: string, env: Record<string, string>): Promise<string> {
  return (await execa('sh', ['-c', script], {env, all: true, stdin: 'ignore', timeout: 150_000})).all
}
