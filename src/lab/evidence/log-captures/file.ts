// `replica-logs.jsonl` in a run folder. Only the HTML report reads it; no check does.
import {appendFileSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeId} from '../../../base/ids.ts'
import {contentOf} from '../../../base/io/node/live-files.ts'
import type {GroupLogs} from '../../../cluster/replica-logs/model.ts'

export const LOG_CAPTURES_FILE = 'replica-logs.jsonl'

/** The logs of some groups at one time. */
export interface LogCapture {
  /** On the run's time axis. Absent for directories that the user copied. */
  atMs?: number
  /** The nodes that were started next. */
  restarts?: NodeId[]
  /** The number of the check that had failed or found a loss. The first group is the one that it concerns. */
  check?: string
  groups: GroupLogs[]
  /** Why there are no captures from here on. */
  whyNot?: string
}

export function appendCapture(runDir: string, capture: LogCapture): void {
  appendFileSync(join(runDir, LOG_CAPTURES_FILE), `${JSON.stringify(capture)}\n`, {mode: 0o600})
}

/** Omits invalid lines, such as the last one of a killed run. */
export function readCaptures(runDir: string): LogCapture[] {
  const lines = contentOf(join(runDir, LOG_CAPTURES_FILE))?.toString().split('\n') ?? []
  return lines.flatMap(line => {
    try {
      const capture: LogCapture = JSON.parse(line)
      return Array.isArray(capture.groups) ? [capture] : []
    } catch {
      return []
    }
  })
}
