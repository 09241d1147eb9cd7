// Checks of crash states in warm JVMs. A JVM that has run a node before must treat a disk as a new one does.

import {afterAll, beforeAll, describe, expect, it} from 'vitest'
import {scratch} from '../../../src/cluster/supervisor/up.ts'
import {engineOf} from '../../../src/engines/index.ts'
import {KAFKA_VERSION} from '../../../src/engines/kafka/find.ts'
import {kafkaDefinition} from '../../../src/engines/kafka/index.ts'
import {installKafka} from '../../../src/engines/kafka/install.ts'
import type {CheckOptions} from '../../../src/search/crash/subject.ts'
import {ClusterSubject} from '../../../src/search/crash/subjects/cluster/cluster-subject.ts'
import type {ClusterState} from '../../../src/search/crash/subjects/cluster/cluster-timeline.ts'
import {ReusedNodes} from '../../../src/search/crash/subjects/cluster/reused-nodes.ts'
import {createTopic, firstStart, writeFew} from '../../../src/search/crash/subjects/cluster/scenario.ts'
import {Session} from '../../../src/search/crash/subjects/cluster/session.ts'
import {TracedCluster} from '../../../src/search/crash/subjects/cluster/traced-cluster.ts'
import {killAt} from '../../../src/search/crash/trace/timeline.ts'
import {sampled} from '../../helpers/sized.ts'

describe.each(sampled([KAFKA_VERSION, '3.5.0']))('warm JVMs of Kafka %s', {timeout: 600_000}, release => {
  let cluster: TracedCluster
  let subject: ClusterSubject
  /** A kill after a few writes. */
  let state: ClusterState

  beforeAll(async () => {
    await installKafka(() => {}, release)
    const {signal} = new AbortController()
    const {maintenanceSettings, reusable} = kafkaDefinition
    const engineOptions = {release, properties: {...maintenanceSettings}}
    const created = await scratch(
      {nodes: 1, engine: 'kafka', engineOptions, disk: 'lossy', settings: {links: 'direct'}, traced: true, wait: true},
      {name: 'test', pid: process.pid},
    )
    cluster = await TracedCluster.of(created, signal)
    const {failoverTimeoutMs: leaderWithinMs, lacks} = cluster.lab
    const {contract: engine} = await engineOf(created.snapshot)
    const about = {nodes: [1], quorum: 1, replicas: 1, leaderWithinMs, losesUnsynced: true, lacks, engine}
    const options = {about, signal, workloads: [], learned: {hasSmallValues: false, recoveriesWithoutTerm: 0}}
    const session = new Session(cluster, undefined, options)
    for (const stage of [firstStart, createTopic, writeFew]) await stage(session)
    await session.end()
    state = killAt(session.timeline, 1, session.timeline.endedAtMs - 1) as ClusterState
    const reused = reusable && new ReusedNodes(cluster, reusable.backgroundMs)
    subject = new ClusterSubject(cluster, {} as never, {...options, reused, exits: {} as never})
  }, 600_000)
  afterAll(() => cluster?.close())

  /** Also returns the node's process, and the sites of its recovery. */
  async function check(checked: ClusterState, options: Partial<CheckOptions> = {}) {
    const seen = {pid: undefined as number | undefined, sites: new Set<string>()}
    const watching = setInterval(() => {
      seen.pid = cluster.lab.snapshot().nodes[0].pid ?? seen.pid
    }, 10)
    const wantsTrace: CheckOptions['wantsTrace'] = recovery => {
      for (const {site} of recovery.ownSteps(1)) seen.sites.add(site)
      return false
    }
    const all = {skipped: [], startsOnce: true, reusesProcess: true, wantsTrace, ...options}
    const {result} = await subject.check(checked, all).finally(() => clearInterval(watching))
    return {result, ...seen}
  }

  it('outlast their node and a new JVM, and trace the same recovery', async () => {
    const [first, inNew, second] = [await check(state), await check(state, {reusesProcess: false}), await check(state)]
    expect([first.result, inNew.result, second.result]).toEqual(['pass', 'pass', 'pass'])
    expect([inNew.pid === first.pid, second.pid === first.pid]).toEqual([false, true])
    const ofLogs = ({sites}: typeof first): string[] => [...sites].filter(site => site.endsWith('.log')).sort()
    expect(ofLogs(inNew)).not.toEqual([])
    expect(ofLogs(second)).toEqual(ofLogs(inNew))
  })

  it('make a second start recover from a kill, and not from their shutdown', async () => {
    expect((await check(state, {startsOnce: false})).result).toBe('pass')
    const recoveries = cluster.output()['n1.log'].match(/no clean shutdown file was found/g)
    expect(recoveries).toHaveLength(2)
  })

  it('remember nothing of an intact disk, and are replaced after an exit', async () => {
    const [intact, emptied, next] = [await check(state), await check({...state, isEmptied: true}), await check(state)]
    expect([intact.result, emptied.result, next.result]).toEqual(['pass', 'fail', 'pass'])
    expect(next.pid).not.toBe(intact.pid)
  })
})
