// actions.jsonl: the actions that clients requested, for `lab new --from-events`. Times are those of the wall clock.
import {appendFileSync, existsSync, readFileSync} from 'node:fs'
import {join} from 'node:path'
import type {ActionRecord} from '../faults/action-record.ts'
import {migrateAction} from './files/migration.ts'

const FILE = 'actions.jsonl'

export function logAction(dir: string, record: ActionRecord): void {
  try {
    appendFileSync(join(dir, FILE), `${JSON.stringify(record)}\n`, {mode: 0o600})
  } catch {
    // As with the journal, a full disk must not fail the action.
  }
}

export function loggedActions(dir: string): ActionRecord[] {
  const path = join(dir, FILE)
  return (existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []).flatMap(line => {
    try {
      const record = JSON.parse(line) as ActionRecord
      return typeof record.action.do === 'string' ? {...record, action: migrateAction(record.action)} : []
    } catch {
      // A torn line.
      return []
    }
  })
}
