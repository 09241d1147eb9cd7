import {dirname} from 'node:path'
import {afterAll, beforeAll, describe, expect} from 'vitest'
import {cacheDir} from '../../../src/engines/releases.ts'
import {Home} from '../../helpers/chronik.ts'
import {requireKafka} from '../../helpers/installed-kafka.ts'
import {sampledTests} from '../../helpers/sampled-tests.ts'
import {sized} from '../../helpers/sized.ts'

beforeAll(requireKafka)

const slow = sampledTests()

describe('Apache Kafka with separate controllers', {timeout: 600_000}, () => {
  let home: Home
  const chronik = async (command: string): Promise<string> => {
    const {code, stdout, stderr} = await home.run(command.split(' '), {env: {XDG_CACHE_HOME: dirname(cacheDir())}})
    expect(code, stdout + stderr).toBe(0)
    return stdout
  }
  beforeAll(() => {
    home = new Home()
  })
  afterAll(() => home.remove())

  slow('takes faults on each role, and can be attached while a broker is down', async () => {
    const {bootstrap} = JSON.parse(
      await chronik('cluster up -e kafka -n 2 --controllers 1 --disk lossy --new-ports --json'),
    )
    expect(bootstrap).toHaveLength(2)
    await chronik('partition --controllers')
    expect((await chronik('link ls --json')).match(/"seen":"cut"/g)).toHaveLength(4)
    await chronik('heal')
    await chronik('kill --brokers --power-loss')
    expect(JSON.parse(await chronik('status --json'))).toMatchObject({health: 'DOWN', leader: 3})
    await chronik('start 1')
    expect(await chronik('status')).not.toContain('LOST')
    expect(await chronik(`cluster attach -c far --bootstrap-server PLAINTEXT://${bootstrap[0]}`)).toContain('DEGRADED')
    await chronik('start')
    expect(await chronik('status -c far')).toMatch(/HEALTHY\D+3\b/)
    await chronik('cluster down -c far')
    await chronik('cluster down')
  })

  slow('adds a broker to combined nodes, and removes no voter', async () => {
    const cluster = (command: string): Promise<string> => chronik(`${command} -c grown`)
    await cluster('cluster up -e kafka --new-ports')
    await cluster('topic create orders --partitions 1')
    await cluster('cluster add --rebalance')
    expect(await cluster('topic describe orders')).toContain('n4')
    expect(JSON.parse(await cluster('status --json')).nodes[3]).toMatchObject({roles: ['broker'], raft: null})
    expect((await home.run(['cluster', 'remove', '1', '-c', 'grown'])).code).toBe(5)
    await cluster('cluster replace 1 --yes')
    expect((await cluster('events')) + (await cluster('status'))).not.toContain('LOST')
    await cluster('cluster remove 4')
    expect(await cluster('topic describe orders')).not.toContain('n4')
    await cluster('cluster down')
  })

  const one = {controllers: 1, failover: /^n\/a +2 /m}
  const three = {controllers: 3, failover: /^PASS +2 /m}
  for (const {controllers, failover} of sized({long: [three], large: [one, three]}))
    slow(`passes recovery with ${controllers}`, async () => {
      expect(await chronik(`verify recovery -e kafka --controllers ${controllers} --rate 50/s`)).toMatch(failover)
    })
})
