// Real NATS servers. Installs the newest release, which needs Go.
import {dirname} from 'node:path'
import {afterEach, beforeAll, beforeEach, expect, it} from 'vitest'
import {cacheDir} from '../../src/engines/api.ts'
import {installProgram} from '../../src/engines/go-program.ts'
import {NATS_SERVER} from '../../src/engines/nats/program.ts'
import {Home} from '../helpers/chronik.ts'
import {expectIntact} from '../helpers/intact-files.ts'

const ENGINE = `nats@${NATS_SERVER.latest}`
const MINUTES = 60_000

let home: Home
beforeAll(async () => void (await installProgram(NATS_SERVER, {options: {}, log() {}})), 10 * MINUTES)
beforeEach(() => {
  home = new Home()
})
afterEach(() => home.remove())

const run = (command: string, input?: string) =>
  home.run(command.split(' '), {input, env: {XDG_CACHE_HOME: dirname(cacheDir())}})

async function ok(command: string, input?: string): Promise<string> {
  const {code, stdout, stderr} = await run(command, input)
  expect(code, `${command}\n${stdout}${stderr}`).toBe(0)
  return stdout
}

it('refuses a single node, and shows why NATS rejects a setting', async () => {
  expect(await run(`cluster up --engine ${ENGINE} -n 1`)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('at least 2'),
  })
  expect((await run(`cluster up --new-ports --engine ${ENGINE} --set no_such=1`)).stderr).toContain('unknown field')
})

it('serves the commands, and no route bypasses the proxies after a failover', {timeout: 5 * MINUTES}, async () => {
  await ok(`cluster up --new-ports --engine ${ENGINE} --set sync_interval=always`)
  await ok('topic create my.orders --partitions 2')
  await ok('topic create single --partitions 1 --replication-factor 1')
  await ok('produce my.orders --partition 1', 'a\nb\n')
  expect(await ok('kill --leader -t my.orders --partition 1')).toMatch(/leads term/)
  await ok('start')
  expect(await ok('topic describe my.orders')).toMatch(/^my.orders\/1 +n\d +2 +n1 n2 n3 +n1 n2 n3$/m)
  expect(await ok('consume my.orders --from-beginning --max 2')).toBe('a\nb\n')
  expect(await ok('load --rate 50/s --for 10s')).toContain(' 0 missing')
  expect((await ok('hardstate -t my.orders')).match(/tav\.idx.* same$/gm)).toHaveLength(3)
  expectIntact(await ok('wal verify --json'))
  expect(await ok('wal diff -t my.orders --partition 1')).toContain('n2 and n3: records identical from 0 to 1')
  await ok('topic delete load')
  await expect.poll(() => ok('topic ls'), {timeout: MINUTES}).toMatch(/^NAME.*\nmy.orders +2 +3\nsingle +1 +1\n$/)
  expect(await ok('link ls --json')).not.toContain('bypassed')
  expect(await ok('partition --leader')).toContain('all blocked')
})

it('adds, removes and replaces servers, and keeps their messages', {timeout: 10 * MINUTES}, async () => {
  await ok(`cluster up --new-ports --engine ${ENGINE}`)
  await ok('topic create orders --partitions 1')
  await ok('topic create single --partitions 3 --replication-factor 1')
  for (const topic of ['orders', 'single']) await ok(`produce ${topic} --partition 0`, 'a\nb\n')
  expect((await run('cluster remove 1')).code).toBe(5)
  for (const command of ['add', 'remove 1', 'down', 'up', 'replace 2 --yes']) await ok(`cluster ${command}`)
  expect(await ok('topic describe orders')).toMatch(/ n2 n3 n4 +n2 n3 n4$/m)
  for (const topic of ['orders', 'single']) expect(await ok(`consume ${topic} --from-beginning --max 2`)).toBe('a\nb\n')
})

it('passes engine check', async () => {
  const {parts} = JSON.parse(await ok(`engine check ${ENGINE} --json`))
  expect(parts).toContainEqual(expect.objectContaining({part: 'partitions', result: 'ok'}))
})

it('passes verify recovery', {timeout: 10 * MINUTES}, async () => {
  expect(await ok(`verify recovery --engine ${ENGINE}`)).toMatch(/^PASS +8 +all killed during recovery/m)
})
