// A short run of NATS. suites.brokers.long.test.ts has more.
import {describe, expect, it, onTestFinished} from 'vitest'
import {type Report, verdictsOf} from '../../../src/report/report.ts'
import {BrokerHome} from '../../helpers/broker-home.ts'
import {expectIntact} from '../../helpers/intact-files.ts'
import {ENGINES, testCommands} from '../every-engine.ts'

describe('the commands on NATS', () => {
  const home = testCommands(ENGINES.nats)

  it('the files are intact, and no link bypasses the proxies after a failover', async () => {
    expectIntact(await home.rows('wal verify'))
    expect(await home.typed('link ls --json')).not.toContain('bypassed')
  })
})

it('NATS passes verify recovery', async () => {
  const home = new BrokerHome()
  onTestFinished(() => home.remove())
  const [report] = await home.rows<Report>(`verify recovery --brief --engine ${ENGINES.nats.engine}`)
  const passed = verdictsOf(report).flatMap(({check, result}) => (result === 'pass' ? check : []))
  expect(passed).toEqual(expect.arrayContaining(['hard-state-recovered', 'entries-recovered', 'logs-match']))
})
