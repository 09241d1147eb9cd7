// A short run of etcd. test/engines/etcd/suites.brokers.long.test.ts has more.
import {afterEach, beforeEach, expect, it} from 'vitest'
import {ETCD} from '../../../src/engines/etcd/program.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'
import {expectIntact} from '../../helpers/intact-files.ts'

const ENGINE = `--engine etcd@${ETCD.latest}`

let home: BrokerHome
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

it('serves the commands through a failover and membership changes', async () => {
  await home.typed(`cluster up --new-ports ${ENGINE}`)
  expect(await home.rows('load --rate 50/s --for 2s')).toMatchObject([{missing: 0}])
  await home.typed('kill --leader')
  expect(await home.typed('start')).toMatch(/recovered term \d+ .*commit \d+, matches its disk/)
  for (const change of ['add', 'remove 1', 'replace 2 --yes']) await home.typed(`cluster ${change}`)
  expect((await home.typed('hardstate')).match(/^n\d(?=.* (same|ahead))/gm)).toEqual(['n2', 'n3', 'n4'])
  expectIntact(await home.rows('wal verify'))
  const pairs = await home.rows<{verdict: string}>('wal diff')
  expect(pairs.length).toBeGreaterThan(0)
  expect(pairs.filter(({verdict}) => verdict !== 'same' && verdict !== 'behind')).toEqual([])
  expect(await home.typed('link ls --json')).not.toContain('bypassed')
})
