// Runs the `wal` commands on paths, in the test's own process.
import type {Inspection} from '../../src/cli/wal/inspection.ts'
import {readerAndNodes} from '../../src/cli/wal/reader-choice.ts'

type Collected = Inspection & {lines: string[]; rows: Array<Record<string, unknown>>}

/** What a command prints is collected in `lines` and `rows`. */
export async function inspectionOf(
  paths: readonly string[],
  {skipsEmpty, ...overrides}: Partial<Inspection> & {skipsEmpty?: boolean} = {},
): Promise<Collected> {
  const given = paths.map(path => ({name: path, path, isTyped: true}))
  const chosen = overrides.reader
    ? {reader: overrides.reader, targets: given}
    : await readerAndNodes(given, undefined, skipsEmpty)
  const lines: Collected['lines'] = []
  const rows: Collected['rows'] = []
  const out = (line: string): void => void lines.push(line)
  const json = (row: unknown): void => void rows.push(row as Record<string, unknown>)
  return {...chosen, asJson: false, out, json, lines, rows, ...overrides}
}
