// The search for processes that use a directory reads all of /proc, which takes longer than most tests.
import childProcess from 'node:child_process'
import {syncBuiltinESMExports} from 'node:module'
import {afterAll, beforeAll} from 'vitest'

const SEARCH = 'users_of() {'

/** In this file's tests, the search in this process finds none. Only the tests of that search need the real one. */
export function assumeNoUsers(): void {
  const {spawnSync} = childProcess
  const replace = (by: unknown): void => {
    Object.assign(childProcess, {spawnSync: by})
    syncBuiltinESMExports()
  }
  beforeAll(() =>
    replace((...args: [string, {input?: unknown}?]) =>
      `${args[1]?.input}`.startsWith(SEARCH) ? {stdout: 'listed\n'} : spawnSync(...(args as [string])),
    ),
  )
  afterAll(() => replace(spawnSync))
}

/** The same for a script. */
export function withoutSearch(script: string): string {
  return script.replaceAll(SEARCH, `${SEARCH} return;`)
}
