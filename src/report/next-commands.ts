// The commands with which a user acts on a finding of a stored run.
import {oneLine} from '../base/one-line.ts'
import {shellArgument} from '../lab/request.ts'
import type {NumberedVerdict} from '../lab/results.ts'

export interface NextCommand {
  /** What it does, for a page. */
  purpose: string
  command: string
}

/** `run`: the run's id or folder. */
export function nextCommands(verdict: NumberedVerdict, run: string): NextCommand[] {
  const {finding: found, number, result, signature} = verdict
  if (result !== 'fail' || !found) return []
  const finding = oneLine(`${shellArgument(run)} ${shellArgument(number)}`)
  const save = `chronik finding save ${finding}`
  const accept = `chronik finding accept ${finding} --reason 'WHY'`
  return [
    ...(found.test ? [{purpose: 'Save it in your project', command: save}] : []),
    ...(signature ? [{purpose: 'Accept the bug', command: accept}] : []),
  ]
}
