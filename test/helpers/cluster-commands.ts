import {join} from 'node:path'
import {expect} from 'vitest'
import type {ErrorShape} from '../../src/base/errors.ts'
import {connect} from '../../src/cluster/supervisor/registry.ts'
import type {Home, Outcome} from './chronik.ts'

export function jsonLines(text: string) {
  return text
    .split('\n')
    .filter(Boolean)
    .map(line => JSON.parse(line))
}

/** The error that a command with `--json` has ended with. */
export function errorOf({code, stderr}: Outcome): ErrorShape {
  expect(stderr).toContain('{"error":')
  const {error} = JSON.parse(stderr.slice(stderr.indexOf('{"error":')))
  expect(error.exitCode).toBe(code)
  return error
}

/** Commands for the default cluster of a home. The words of a `line` have no spaces, unlike those of `more`. */
export function commandsOf(home: Home) {
  const dir = join(home.clusters, 'default')
  return {
    dir,
    /** What a command that succeeds prints with `--json`. */
    rows: async (line: string, ...more: string[]) =>
      jsonLines((await home.ok(...line.split(' '), ...more, '--json')).stdout),
    refusal: async (line: string, ...more: string[]) =>
      errorOf(await home.run([...line.split(' '), ...more, '--json'])),
    /** Asks the supervisor directly, which saves the start of a command. */
    snapshot: async () => {
      const client = await connect({name: 'default', dir}, {name: 'the test', pid: process.pid})
      return client.snapshot().finally(() => client.close())
    },
  }
}
