// Real RabbitMQ nodes.

import {afterEach, beforeAll, beforeEach, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {installRabbitMq, RABBITMQ_SERVER} from '../../helpers/installed-rabbitmq.ts'
import {sampled} from '../../helpers/sized.ts'

const MINUTES = 60_000
const ENGINE = ['--engine', 'rabbitmq', '--binary', RABBITMQ_SERVER]

let home: Home
beforeAll(installRabbitMq, 10 * MINUTES)
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

async function ok(command: string, more: string[] = []): Promise<string> {
  const {code, stdout, stderr} = await home.run([...command.split(' '), ...more])
  expect(code, `${command}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

async function servesCommands(): Promise<void> {
  await ok('cluster up --new-ports', ENGINE)
  expect(JSON.parse(await ok('load --for 8s --json'))).toMatchObject({missing: 0})
  const topic = /^load-\w+/m.exec(await ok('topic ls'))
  expect(await ok(`wal dump 1 -t ${topic}`)).toMatch(/enqueue "load-/)
  await ok('kill --leader')
  await ok('start')
  expect((await ok('hardstate')).match(/meta\.dets.* same$/gm)).toHaveLength(3)
  await ok('wal verify')
  // A replica whose snapshot covers its whole log has no entry that could be compared.
  const diff = await home.run(['wal', 'diff', '--json'])
  const pairs = diff.stdout
    .trimEnd()
    .split('\n')
    .map(line => JSON.parse(line))
  const others = pairs.filter(({verdict}) => verdict !== 'same')
  expect(others).toMatchObject(others.map(() => ({verdict: 'incomplete', same: null})))
  expect(pairs.length - others.length).toBeGreaterThanOrEqual(3)
  expect(diff.code).toBe(others.length > 0 ? 3 : 0)
  expect(await ok('link ls --json')).not.toContain('bypassed')
  await ok('partition --leader')
  expect(JSON.parse(await ok('fault ls --json'))).toMatchObject({state: 'in force'})
}

const RUNS = {
  'serves the commands, and no link bypasses the proxies after a failover': servesCommands,
  'passes network': () => ok('verify network --brief', ENGINE),
}
for (const [title, run] of sampled(Object.entries(RUNS))) it(title, {timeout: 10 * MINUTES}, run)
