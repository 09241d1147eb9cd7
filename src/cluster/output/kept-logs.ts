// The copies of the nodes' logs in a run folder. Beside `n1.log`, `n1.times.json` has the time of each line. It counts
// lines and not bytes, because the removal of secrets and of home directories changes the length of a line.

import {copyFileSync, mkdirSync, readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import type {NodeId} from '../../base/ids.ts'
import {type Line, logLines} from '../../engines/log-lines.ts'
import {withoutLeadingTime} from './own-time.ts'
import {type OutputLine, OutputReader} from './reader.ts'

export function keptLog(logDir: string, node: NodeId): string {
  return join(logDir, `n${node}.log`)
}

export function keepLogs(logDir: string, nodes: ReadonlyArray<{id: NodeId; logFile: string}>): void {
  mkdirSync(logDir, {recursive: true, mode: 0o700})
  for (const {id, logFile} of nodes) {
    const copy = keptLog(logDir, id)
    try {
      copyFileSync(logFile, copy)
      const times = Array.from(new OutputReader(logFile).lines({isLastCall: true}), ({isStamped, wallMs = 0}) =>
        isStamped ? Math.floor(wallMs) : null,
      )
      writeFileSync(timesFileOf(copy), JSON.stringify(times), {mode: 0o600})
    } catch {
      // The node has no log, or the disk is full. Neither must cost the verdict.
    }
  }
}

/** The lines in the first `bytesMax` bytes of a copy. One that has no stamp has the time that the program printed. */
export function* keptLines(copy: string, bytesMax: number): Generator<Line> {
  const times = timesOf(copy)
  let number = 0
  for (const line of logLines(readFileSync(copy).subarray(0, bytesMax))) {
    const wallMs = times[number++]
    yield typeof wallMs === 'number' ? {...line, text: withoutLeadingTime(line.text), wallMs} : line
  }
}

/** All lines of a copy, as `OutputReader` has read them from the original. */
export function* keptOutput(copy: string): Generator<OutputLine> {
  const times = timesOf(copy)
  let number = 0
  for (const line of new OutputReader(copy).lines({isLastCall: true})) {
    const wallMs = times[number++]
    yield typeof wallMs === 'number' ? {...line, wallMs, isStamped: true} : line
  }
}

function timesFileOf(copy: string): string {
  return copy.replace(/\.log$/, '.times.json')
}

function timesOf(copy: string): readonly unknown[] {
  try {
    const times: unknown = JSON.parse(readFileSync(timesFileOf(copy), 'utf8'))
    return Array.isArray(times) ? times : []
  } catch {
    // The log was recorded elsewhere, or by a release that had no stamps.
    return []
  }
}
