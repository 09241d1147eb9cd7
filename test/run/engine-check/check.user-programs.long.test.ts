import {cpSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import type {EngineCheckResult} from '../../../src/run/engine-check/check.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'

let home: Home
beforeEach(() => {
  home = new Home()
  cpSync(join(projectRoot, 'test/servers/raft-server'), home.dir, {recursive: true})
})
afterEach(() => home.remove())

/** Checks the Raft server with these arguments of `raftServer`. */
async function check(args: string): Promise<{code: number | null; failed: string[]}> {
  const imports = "import {raftServer, state} from './definition.ts'\n"
  writeFileSync(join(home.dir, 'mine.ts'), `${imports}export default raftServer(${args})\n`)
  const {code, stdout} = await home.run(['engine', 'check', './mine.ts', '--json'])
  const {parts}: EngineCheckResult = JSON.parse(stdout)
  return {code, failed: parts.filter(({result}) => result === 'fail').map(({part}) => part)}
}

it('passes a server whose lease is shorter than the delay of the failover', async () => {
  expect(await check('{state}, {leaseMs: 80}')).toEqual({code: 0, failed: []})
})

it('finds a wrong term of that server', async () => {
  expect(await check('{state}, {leaseMs: 80, reportsAppliedTerm: true}')).toEqual({code: 1, failed: ['state']})
})
