// The mistakes in test/fixtures/adapters/planted-store.c were written without knowledge of chronik's workload or plan.

import {spawnSync} from 'node:child_process'
import {join} from 'node:path'
import {expect} from 'vitest'
import {verdictsOf} from '../../../src/report/report.ts'
import type {StoredReport} from '../../../src/report/stored-form.ts'
import {type Home, projectRoot} from '../chronik.ts'

export const LIBRARY_MISTAKES = [
  {store: 'kv', name: 'wal-no-fsync', does: 'never fsyncs the WAL'},
  {store: 'kv', name: 'delete-no-fsync', does: 'does not fsync the WAL for a deletion'},
  {store: 'kv', name: 'table-no-fsync', does: 'renames a table without an fsync'},
  {store: 'kv', name: 'manifest-no-fsync', does: 'renames the manifest without an fsync'},
  {store: 'kv', name: 'wal-deleted-before-manifest', does: 'deletes segments before the manifest has their table'},
  {store: 'kv', name: 'full-merge-deletes-inputs-first', does: 'deletes the inputs of a merge too early'},
  {store: 'kv', name: 'torn-tail-kept', does: 'appends behind a torn record'},
  {store: 'kv', name: 'checksum-not-verified', does: "trusts a record's length"},
  {store: 'kv', name: 'empty-segment-refused', does: 'refuses a last segment without a header'},
  {store: 'kv', name: 'repair-rewrites-in-place', does: 'removes a torn record by rewriting its segment'},
  {store: 'kv', name: 'recovered-tail-not-synced', does: 'builds on a record that a killed process did not fsync'},
  {store: 'kv', name: 'fsync-error-ignored', does: "ignores the result of the WAL's fsync"},
  {store: 'kv', name: 'table-write-error-ignored', does: 'ignores a failed write of a table'},
  {store: 'kv', name: 'short-write', does: 'takes a short write for a complete one'},
  {store: 'kv', name: 'goes-on-after-failed-write', does: 'appends behind the part that a failed write has left'},
  {store: 'kv', name: 'temp-reused', does: 'does not truncate a temporary file that a crash has left'},
  {store: 'kv', name: 'temp-blocks', does: 'cannot flush once a crash has left a temporary file'},
  {store: 'kv', name: 'batch-split-at-segment-end', does: 'commits a batch as two records'},
  {store: 'kv', name: 'tombstone-dropped-in-merge', does: 'drops a tombstone although an older table has the key'},
  {store: 'kv', name: 'length-14-bits', does: "stores a value's length in 14 bits"},
  {store: 'kv', name: 'names-sorted-as-text', does: 'replays segment 10 before segment 9'},
  {store: 'kv', name: 'sequence-restarts', does: 'numbers records from 1 again after an empty WAL'},
  {store: 'kv', name: 'flush-races-write', does: 'records the sequence number at the end of a background flush'},
  {store: 'log', name: 'vote-no-dirsync', does: "does not fsync the directory after the vote's rename"},
  {store: 'log', name: 'vote-in-two-files', does: 'stores the term and the vote one after the other'},
  {store: 'log', name: 'truncate-no-fsync', does: 'acknowledges a truncation without an fsync'},
  {store: 'log', name: 'compact-deletes-first', does: 'deletes segments before it stores the new first index'},
  {store: 'log', name: 'truncate-keeps-later-segments', does: 'truncates one segment, and leaves the later ones'},
  {store: 'log', name: 'truncate-deletes-oldest-first', does: 'deletes the segments of a truncation from the front'},
]
/**
 * The mistakes of each cause. One that is not listed here needs no crash, and so has no cause.
 *
 * `names-sorted-as-text` does harm whenever segments 9 and 10 both exist. That usually needs no crash. But if a flush
 * creates segment 10, it also deletes segment 9, and only a kill during that flush leaves both. Recovery accepts a
 * missing header only in what it takes for the last segment, so it also refuses segment 10 until that has its header.
 */
const CAUSES: Record<string, string[]> = {
  'not-synced': ['wal-no-fsync', 'delete-no-fsync', 'truncate-no-fsync', 'recovered-tail-not-synced'],
  'renamed-before-fsync': ['table-no-fsync', 'manifest-no-fsync'],
  'directory-not-synced': ['vote-no-dirsync'],
  'deleted-too-early': [
    'wal-deleted-before-manifest',
    'full-merge-deletes-inputs-first',
    'compact-deletes-first',
    'truncate-deletes-oldest-first',
  ],
  'incomplete-write': ['torn-tail-kept', 'checksum-not-verified'],
  'created-in-place': ['empty-segment-refused', 'names-sorted-as-text'],
  'rewritten-in-place': ['repair-rewrites-in-place'],
  'fsync-error-ignored': ['fsync-error-ignored'],
  'error-ignored': ['table-write-error-ignored', 'short-write', 'goes-on-after-failed-write'],
  'temporary-file-left': ['temp-reused', 'temp-blocks'],
  'not-atomic': [
    'batch-split-at-segment-end',
    'vote-in-two-files',
    'names-sorted-as-text',
    'truncate-deletes-oldest-first',
  ],
}

export const hasCompiler = spawnSync('cc', ['--version']).status === 0

export function buildLibrary(home: Home) {
  const source = join(projectRoot, 'test/fixtures/adapters/planted-store.c')
  const built = spawnSync('cc', ['-g', '-O1', '-pthread', source, '-o', join(home.dir, 'store')], {encoding: 'utf8'})
  expect(built.status, built.stderr).toBe(0)
}

async function crash(home: Home, store: string, mistake: string, flags: string[]) {
  const adapter = `STORE=${store} BUG=${mistake} ./store`
  const {code, stdout} = await home.run(['crash', '--adapter', adapter, '--fail-fast', '--json', ...flags])
  const report: StoredReport = JSON.parse(stdout)
  return {code, report, others: verdictsOf(report).filter(verdict => verdict.result !== 'pass')}
}

export async function expectLibraryPasses(home: Home, store: string, ...flags: string[]) {
  expect(await crash(home, store, '', flags)).toMatchObject({code: 0, report: {result: 'pass', open: []}, others: []})
}

/** Requires a finding without a wrong cause, and returns it. */
export async function expectLibraryFails(home: Home, {store, name}: {store: string; name: string}, ...flags: string[]) {
  const {code, others} = await crash(home, store, name, flags)
  const [finding] = others.flatMap(({result, crash}) => (result === 'fail' && crash) || [])
  expect([code, finding?.harm]).toEqual([1, expect.any(String)])
  expect([undefined, ...Object.keys(CAUSES).filter(cause => CAUSES[cause].includes(name))]).toContain(finding.cause)
  return finding
}
