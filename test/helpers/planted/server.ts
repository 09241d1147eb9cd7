// The mistakes that are planted in test/servers/store.
import {expect} from 'vitest'
import type {Home} from '../chronik.ts'
import {STORE, verifyIn} from '../crash-points.ts'

export const SERVER_MISTAKES: Array<[mode: string, cause: string]> = [
  ['manifest-in-place', 'rewritten-in-place'],
  ['recovery-rewrites', 'rewritten-in-place'],
  ['no-directory-fsync', 'directory-not-synced'],
  ['fsync-error-ignored', 'fsync-error-ignored'],
  ['renamed-before-fsync', 'renamed-before-fsync'],
  ['stale-temporary-file', 'temporary-file-left'],
  ['merge-not-synced', 'not-synced'],
  ['deletes-first', 'deleted-too-early'],
  ['fails-on-zeros', 'incomplete-write'],
  ['torn-tail-kept', 'incomplete-write'],
  ['short-write-ignored', 'error-ignored'],
  ['no-fsync', 'not-synced'],
  ['responds-first', 'acknowledged-before-write'],
]

/** Requires one finding with this cause, and returns the run. */
export async function expectServerFails(home: Home, mode: string, cause: string, ...flags: string[]) {
  const model = mode === 'no-directory-fsync' ? ['--file-system', 'posix'] : []
  const run = await verifyIn(home, 'crash-points', ...STORE, '--set', `mode=${mode}`, ...model, '--fail-fast', ...flags)
  expect(run.code, run.stdout).toBe(1)
  expect(run.bugs, run.stdout).toMatchObject([{cause}])
  return run
}
