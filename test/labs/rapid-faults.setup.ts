import {cpSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach} from 'vitest'
import {verdictsOf} from '../../src/report/report.ts'
import {Home, projectRoot} from '../helpers/chronik.ts'

export let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/raft-server'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

export async function verify(...args: string[]) {
  const {code, stdout} = await home.run(['verify', ...args, '--json'])
  const report = JSON.parse(stdout)
  return {code, report, failed: verdictsOf(report).filter(({result}) => result === 'fail')}
}

/** A mistake ends the run at once, so the count only has to make a miss very unlikely. */
export const findMistake = (mistake: string, ...flags: string[]) =>
  verify(
    'raft',
    '-e',
    './reordering.ts',
    '--set',
    `mistake=${mistake}`,
    '--leader-changes',
    '1000',
    '--fail-fast',
    ...flags,
  )
