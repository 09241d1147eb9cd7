// A node's last file operations before a kill, as text.
import type {KillTrace} from '../base/contracts/kill-trace.ts'

const BRIEF_OPERATIONS = 6

export function killCaption({fault, node, step}: KillTrace): string {
  return `n${node}'s last file operations before the ${fault}${step === undefined ? '' : ` in step ${step}`}`
}

export function killLines({operations}: KillTrace): string[] {
  return operations.map(({outcome, text}) => (outcome === 'unsynced' ? `${text} (not synced)` : text))
}

/** For the terminal: the end of the first trace, below its caption. */
export function briefKillLines([first]: readonly KillTrace[] = []): string[] {
  return first ? [`${killCaption(first)}:`, ...killLines(first).slice(-BRIEF_OPERATIONS)] : []
}
