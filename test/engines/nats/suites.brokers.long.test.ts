// Real NATS servers. Installs the newest release, which needs Go. suites.brokers.test.ts is the short run of CI.

import {afterEach, beforeAll, beforeEach, expect} from 'vitest'
import {installProgram} from '../../../src/engines/go-program.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'
import {expectIntact} from '../../helpers/intact-files.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'

const slow = sampledTests()

const ENGINE = `nats@${NATS_SERVER.latest}`
const MINUTES = 60_000

let home: BrokerHome
beforeAll(async () => void (await installProgram(NATS_SERVER, {options: {}, log() {}})), 10 * MINUTES)
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

slow('refuses a single node, and shows why NATS rejects a setting', async () => {
  expect(await home.run(`cluster up --engine ${ENGINE} -n 1`.split(' '))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(' 2'),
  })
  expect((await home.run(`cluster up --new-ports --engine ${ENGINE} --set no_such=1`.split(' '))).stderr).toContain(
    'unknown field',
  )
})

slow(
  'adds, removes and replaces servers, and keeps their messages',
  async () => {
    await home.typed(`cluster up --new-ports --engine ${ENGINE}`)
    await home.typed('topic create orders --partitions 1')
    await home.typed('topic create single --partitions 3 --replication-factor 1')
    for (const topic of ['orders', 'single']) await home.typed(`produce ${topic} --partition 0`, {input: 'a\nb\n'})
    expect((await home.run('cluster remove 1'.split(' '))).code).toBe(5)
    for (const command of ['add', 'remove 1', 'down', 'up', 'replace 2 --yes']) await home.typed(`cluster ${command}`)
    expect(await home.typed('topic describe orders')).toMatch(/ n2 n3 n4 +n2 n3 n4$/m)
    for (const topic of ['orders', 'single'])
      expect(await home.typed(`consume ${topic} --from-beginning --max 2`)).toBe('a\nb\n')
  },
  10 * MINUTES,
)

slow('passes engine check', async () => {
  const {parts} = JSON.parse(await home.typed(`engine check ${ENGINE} --json`))
  expect(parts).toContainEqual(expect.objectContaining({part: 'partitions', result: 'ok'}))
})

slow(
  'serves the commands, and no route bypasses the proxies after a failover',
  async () => {
    await home.typed(`cluster up --new-ports --engine ${ENGINE} --set sync_interval=always`)
    await home.typed('topic create my.orders --partitions 2')
    await home.typed('topic create single --partitions 1 --replication-factor 1')
    await home.typed('produce my.orders --partition 1', {input: 'a\nb\n'})
    await home.typed('kill --leader -t my.orders --partition 1')
    await home.typed('start')
    expect(await home.typed('topic describe my.orders')).toMatch(/^my.orders\/1 +n\d +2 +n1 n2 n3 +n1 n2 n3$/m)
    expect(await home.typed('consume my.orders --from-beginning --max 2')).toBe('a\nb\n')
    expect(await home.rows('load --rate 50/s --for 10s')).toMatchObject([{missing: 0}])
    expect((await home.typed('hardstate -t my.orders')).match(/tav\.idx.* same$/gm)).toHaveLength(3)
    expectIntact(await home.rows('wal verify'))
    const pairs = await home.rows<{list: string; verdict: string}>('wal diff -t my.orders --partition 1')
    expect(pairs.filter(({list}) => list === 'records').map(({verdict}) => verdict)).toEqual(['same', 'same', 'same'])
    await home.typed('topic delete load')
    await expect
      .poll(() => home.typed('topic ls'), {timeout: 60_000})
      .toMatch(/^NAME.*\nmy.orders +2 +3\nsingle +1 +1\n$/)
    expect(await home.typed('link ls --json')).not.toContain('bypassed')
    await home.typed('partition --leader')
    expect(await home.rows('fault ls')).toMatchObject([{state: 'in force'}])
  },
  5 * MINUTES,
)
