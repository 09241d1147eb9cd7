import {join} from 'node:path'
import {expect} from 'vitest'
import {ETCD} from '../../src/engines/etcd/program.ts'
import {NATS_SERVER} from '../../src/engines/nats/program.ts'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {BrokerHome} from '../helpers/broker-home.ts'
import {projectRoot} from '../helpers/chronik.ts'
import {hasClock} from '../helpers/clock.ts'

/**
 * `topic`: the log that a client's writes go to, if that is not the metadata log. `lacksOnly`: every check passes,
 * apart from those that need these.
 */
export const ENGINES = [
  {
    name: 'Kafka',
    engine: 'kafka',
    topic: 'orders',
    hasHistory: false,
    hasSnapshotPoint: false,
    lacksOnly: ['crash-points', 'power-loss'],
  },
  {name: 'embedded', engine: 'embedded', topic: 'orders', hasHistory: true, hasSnapshotPoint: true},
  {name: 'etcd', engine: `etcd@${ETCD.latest}`, hasHistory: true, hasSnapshotPoint: true},
  {name: 'NATS', engine: `nats@${NATS_SERVER.latest}`, topic: 'orders', hasHistory: false, hasSnapshotPoint: false},
  {
    name: 'an engine file',
    engine: join(projectRoot, 'test/servers/raft-server/with-disk.ts'),
    hasHistory: true,
    hasSnapshotPoint: false,
  },
]

export async function expectFullRecovery({engine, hasSnapshotPoint, lacksOnly}: (typeof ENGINES)[number]) {
  const home = new BrokerHome()
  const [report] = await home.rows<Report>(`verify recovery --engine ${engine}`).finally(() => home.remove())
  const passed = verdictsOf(report).flatMap(({check, result}) => (result === 'pass' ? check : []))
  const checks = ['records-valid', 'log-without-holes', 'logs-match', 'hard-state-recovered', 'entries-recovered']
  expect(passed).toEqual(expect.arrayContaining([...checks, 'acknowledged-on-quorum']))
  if (lacksOnly) expect(verdictsOf(report).flatMap(v => (v.result === 'pass' ? [] : (v.lacks ?? v)))).toEqual(lacksOnly)
  if (hasClock) expect(report.whyRealTime).toBeUndefined()
  expect(report.steps.filter(({missed}) => missed)).toEqual([])
  const resultOf = (title: string) => report.steps.find(step => step.title === title)?.result
  expect(resultOf('crash during an election')).toBe('pass')
  expect(resultOf('crash during a snapshot')).toBe(hasSnapshotPoint ? 'pass' : 'not applicable')
  // A node that had not voted before the kill may have done so by the time of its first report.
  const voters = report.table.filter(({before}) => before?.vote)
  expect(voters.length).toBeGreaterThan(0)
  for (const row of voters) expect(row).toMatchObject({group: expect.stringMatching(/\/0$/), match: {result: 'same'}})
}
