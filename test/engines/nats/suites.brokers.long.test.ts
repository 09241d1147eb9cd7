// Real NATS servers. Installs the newest release, which needs Go. suites.brokers.test.ts is the short run of CI.
import {afterEach, beforeAll, beforeEach, expect, it} from 'vitest'
import {installProgram} from '../../../src/engines/go-program.ts'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'

const ENGINE = `nats@${NATS_SERVER.latest}`
const MINUTES = 60_000

let home: BrokerHome
beforeAll(async () => void (await installProgram(NATS_SERVER, {options: {}, log() {}})), 10 * MINUTES)
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

it('refuses a single node, and shows why NATS rejects a setting', async () => {
  expect(await home.run(`cluster up --engine ${ENGINE} -n 1`.split(' '))).toMatchObject({
    code: 2,
    stderr: expect.stringContaining('at least 2'),
  })
  expect((await home.run(`cluster up --new-ports --engine ${ENGINE} --set no_such=1`.split(' '))).stderr).toContain(
    'unknown field',
  )
})

it('adds, removes and replaces servers, and keeps their messages', {timeout: 10 * MINUTES}, async () => {
  await home.typed(`cluster up --new-ports --engine ${ENGINE}`)
  await home.typed('topic create orders --partitions 1')
  await home.typed('topic create single --partitions 3 --replication-factor 1')
  for (const topic of ['orders', 'single']) await home.typed(`produce ${topic} --partition 0`, {input: 'a\nb\n'})
  expect((await home.run('cluster remove 1'.split(' '))).code).toBe(5)
  for (const command of ['add', 'remove 1', 'down', 'up', 'replace 2 --yes']) await home.typed(`cluster ${command}`)
  expect(await home.typed('topic describe orders')).toMatch(/ n2 n3 n4 +n2 n3 n4$/m)
  for (const topic of ['orders', 'single'])
    expect(await home.typed(`consume ${topic} --from-beginning --max 2`)).toBe('a\nb\n')
})

it('passes engine check', async () => {
  const {parts} = JSON.parse(await home.typed(`engine check ${ENGINE} --json`))
  expect(parts).toContainEqual(expect.objectContaining({part: 'partitions', result: 'ok'}))
})
