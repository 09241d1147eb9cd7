// A short run of NATS. test/engines/nats/suites.brokers.long.test.ts has more.
import {afterEach, beforeEach, expect, it} from 'vitest'
import {NATS_SERVER} from '../../../src/engines/nats/program.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'
import {expectIntact} from '../../helpers/intact-files.ts'

const ENGINE = `nats@${NATS_SERVER.latest}`

let home: BrokerHome
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

it('serves the commands, and no route bypasses the proxies after a failover', async () => {
  await home.typed(`cluster up --new-ports --engine ${ENGINE} --set sync_interval=always`)
  await home.typed('topic create my.orders --partitions 2')
  await home.typed('topic create single --partitions 1 --replication-factor 1')
  await home.typed('produce my.orders --partition 1', {input: 'a\nb\n'})
  expect(await home.typed('kill --leader -t my.orders --partition 1')).toMatch(/leads term/)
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
  expect(await home.typed('partition --leader')).toContain('all blocked')
})
