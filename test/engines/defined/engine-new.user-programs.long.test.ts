import {readFileSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterEach, beforeEach, expect, it} from 'vitest'
import type {Report} from '../../../src/report/report.ts'
import {Home, projectRoot} from '../../helpers/chronik.ts'
import {sampled} from '../../helpers/sized.ts'

const SERVERS = {log: 'http-log/broker.mjs', queue: 'http-store/server.mjs', kv: 'http-store/server.mjs'}

let home: Home
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

/** Writes the engine file, and the program that it starts. The mocks have only one node. */
async function create(kind: keyof typeof SERVERS, mode = 'correct'): Promise<void> {
  await home.ok('engine', 'new', 'mine', '--kind', kind)
  const server = join(projectRoot, 'test/servers', SERVERS[kind])
  const program = `#!/bin/sh\nexec "${process.execPath}" "${server}" "\${6##*:}" "$4" ${mode}\n`
  writeFileSync(join(home.dir, 'mine'), program, {mode: 0o700})
  const file = join(home.dir, 'mine.ts')
  writeFileSync(file, readFileSync(file, 'utf8').replace('durability:', 'maxNodes: 1, durability:'))
}

it.for(sampled(['log', 'queue', 'kv'] as const))('engine new --kind %s passes recovery', async kind => {
  await create(kind)
  await home.ok('engine', 'check', './mine.ts')
  await home.ok('verify', 'recovery', '--engine', './mine.ts')
})

it('engine new --kind kv fails a store with stale reads, and cites the calls', async () => {
  await create('kv', 'stale')
  const {stdout} = await home.run(['verify', 'recovery', '--engine', './mine.ts', '--brief', '--json'])
  const failed = (JSON.parse(stdout) as Report).steps.flatMap(step => step.checks).find(v => v.result === 'fail')
  expect(failed).toMatchObject({check: 'workload-kv', nodes: [1]})
  expect(failed?.calls).toHaveLength(3)
})
