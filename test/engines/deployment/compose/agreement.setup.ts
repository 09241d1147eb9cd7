import {existsSync, readFileSync} from 'node:fs'
import type {Answer} from './comparison.ts'

export const RECORDING = new URL('../../../fixtures/deployments/compose-answers.jsonl', import.meta.url)

export function recorded(): Record<string, Answer> {
  const lines = existsSync(RECORDING) ? readFileSync(RECORDING, 'utf8').trim().split('\n') : []
  return Object.fromEntries(lines.map(line => JSON.parse(line)))
}
