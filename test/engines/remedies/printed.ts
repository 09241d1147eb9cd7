// The steps of `wal verify`, as an operator reads them.

import {execa} from 'execa'
import {verify} from '../../../src/cli/wal/verify.ts'
import type {Loss, NextStep} from '../../../src/engines/api.ts'
import {START_LINE} from '../../../src/engines/remedies/script.ts'
import {inspectionOf} from '../../helpers/inspection.ts'

export interface PrintedStep {
  /** The ids of its remedies, from `--json`, joined by `+`. */
  id: string
  text: string
  /** The commands before and after the start of the node. Empty for a step in words. */
  scripts: string[]
  /** From `--json`. */
  losses: readonly Loss[]
}

export interface VerifiedFile {
  file: string
  verdict: string
  summary?: string
  willStart?: boolean | null
  nextSteps?: NextStep[]
}

/** Runs `wal verify --json`. */
export async function verified(...paths: string[]): Promise<{code: number; files: VerifiedFile[]}> {
  const files: VerifiedFile[] = []
  const code = await runVerify(paths, {asJson: true, out() {}, json: (row: VerifiedFile) => files.push(row)})
  return {code, files}
}

export async function printedLines(path: string): Promise<string[]> {
  const lines: string[] = []
  await runVerify([path], {asJson: false, out: line => lines.push(line), json() {}})
  return lines
}

export async function printedSteps(path: string): Promise<PrintedStep[]> {
  const lines = await printedLines(path)
  const [{nextSteps = []}] = (await verified(path)).files
  const [, ...steps] = lines.join('\n').split('\n\nNot checked')[0].split('\n- ')
  return steps.map((step, i) => {
    const commands = step.split('\n').filter(line => line.startsWith('    '))
    return {
      id: nextSteps[i].remedies?.join('+') ?? '',
      text: nextSteps[i].text,
      scripts: commands.length > 0 ? `${commands.join('\n')}\n`.split(START_LINE) : [],
      losses: nextSteps[i].losses ?? [],
    }
  })
}

interface Screen {
  asJson: boolean
  out(line: string): void
  json(row: VerifiedFile): void
}

async function runVerify(paths: string[], screen: Screen): Promise<number> {
  return verify(await inspectionOf(paths, screen))
}

export async function runScript(script: string, env: Record<string, string>): Promise<string> {
  return (await execa('sh', ['-c', script], {env, all: true, stdin: 'ignore', timeout: 150_000})).all
}
