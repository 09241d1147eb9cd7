import type {AcceptedList} from '../../../../../src/base/contracts/accepted-findings.ts'
import type {CrashCommand} from '../../../../../src/base/contracts/crash-search.ts'
import {searched} from './search.ts'

export const SAVE = {
  setup: 'echo old > f',
  check: 'read -r v < f; if read -r _; then [ "$v" = new ]; else [ "$v" = new ] || [ "$v" = old ]; fi',
}
export const IN_PLACE = {...SAVE, run: 'set -e; echo new > f; sync f; echo saved'}

const lists = new Map<CrashCommand, AcceptedList>()

/** Accepts all that this command has. */
export async function listOf(command: CrashCommand) {
  const empty = {file: 'accepted.json', scope: {}, entries: []}
  if (!lists.has(command)) {
    const {verdicts} = await searched(command, {accepted: {...empty, isWritten: true}, failFast: false})
    const entries = verdicts.flatMap(({signature}) => (signature ? {...signature, reason: 'known'} : []))
    lists.set(command, {...empty, entries})
  }
  return lists.get(command)!
}
