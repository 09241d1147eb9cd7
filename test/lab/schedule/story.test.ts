import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {describe, expect, it} from 'vitest'
import {emptyEvidence} from '../../../src/checks/evidence.ts'
import {explanationOf} from '../../../src/lab/schedule/story/explanation.ts'
import {storyOfRequests} from '../../../src/lab/schedule/story/of-requests.ts'
import {Timeline} from '../../../src/lab/schedule/timeline.ts'
import {storyFigures} from '../../../src/report/html/raft-story.ts'
import {RecordedCluster} from '../../checks/raft/recorded-cluster.ts'
import {anomalyOf} from '../../helpers/anomalies.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const request = (number: number, invokedAtMs: number, node?: number) => ({
  number,
  node,
  text: `request ${number}`,
  invokedAtMs,
  endedAtMs: invokedAtMs + 1,
})

describe('a story without a broken rule', () => {
  /** Term N begins at N seconds. */
  function leaderTimes(verdict: object, requests = {}) {
    const leaderships = Array.from({length: 30}, (_, at) => ({node: 1, term: at + 1, atMs: 1_000 * (at + 1)}))
    const evidence = {...emptyEvidence(), ...requests}
    const {story} = storyOfRequests({cites: [], ...verdict}, {group: 'g', evidence, leaderships, nowMs: 99_000})
    return story.events.filter(({source}) => source === 'state').map(({atMs}) => atMs / 1_000)
  }

  it('reaches from the leader before a write to the one after the stale read', () => {
    const calls = [request(1, 10_200), request(2, 10_700)]
    expect(leaderTimes({calls}, {calls})).toEqual([9, 10, 11])
  })

  it('ends two leaders after a write that only the final read has missed', () => {
    const history = [request(1, 10_200), request(2, 29_000)]
    const cites = [1, 2].map(operation => ({kind: 'operation', operation}))
    expect(leaderTimes({cites}, {history})).toEqual([9, 10, 11, 12])
  })

  it('has the last leaders if no request is cited', () => {
    expect(leaderTimes({})).toEqual([29, 30])
  })

  it('is anchored at the time of the anomaly, however much later that was found', () => {
    const anomalies = [{...anomalyOf('term-monotonic'), atMs: 12_500}]
    expect(leaderTimes({anomalies})).toEqual([11, 12, 12.5, 13])
  })

  function afterStaleRead(storedBy: number[], then?: (cluster: RecordedCluster) => unknown) {
    const cluster = new RecordedCluster().elect([2, 3], 2).store(storedBy, [1, 1, 2]).acknowledges(2, 3, 2)
    const calls = [request(1, cluster.nowMs - 1, 2), request(2, 100, 1)]
    then?.(cluster)
    const evidence = {...cluster.evidence, calls} as never
    return storyOfRequests({cites: [], calls}, {group: 'g', evidence, leaderships: [], nowMs: 99_000})
  }

  it('says what the node believed when it responded', () => {
    const {events, entry} = afterStaleRead([2, 3]).story
    expect([events.at(-1), entry]).toMatchObject([
      {node: 1, source: 'state', atMs: 101},
      {index: 3, term: 2},
    ])
  })

  it('names a snapshot that the node has installed in place of the entry', () => {
    const installed = afterStaleRead([2, 3], cluster => cluster.writes(1, {term: 2, vote: 0, log: [], snapshot: 77}))
    expect(installed.logsAreRight).toContain('77')
  })

  it('says that the logs are right only if a majority has the write', () => {
    expect([[2, 3], [2]].map(nodes => afterStaleRead(nodes).logsAreRight !== undefined)).toEqual([true, false])
  })
})

describe('the story of a broken rule', () => {
  function explained(output: string) {
    const cluster = new RecordedCluster()
    const timeline = new Timeline(() => cluster.nowMs)
    timeline.add('an earlier partition')
    cluster.store([1, 2], [1, 1, 1])
    timeline.add('the partition')
    timeline.add('a kill of another node', 3)
    cluster.store([2], [1, 1])
    timeline.add('a later partition')
    const log = join(tempDir(), 'n2.log')
    writeFileSync(log, `2027-01-01T00:00:00.000Z ${output}\n`.repeat(30))
    const sources = {group: 'g', evidence: cluster.evidence, leaderships: [], timeline, stackOf: () => undefined}
    return explanationOf(cluster.verdict(), {
      ...sources,
      nowMs: 9,
      output: {logFiles: new Map([[2, log]]), timeOf: () => 3.5},
    })
  }

  it('has at most ten lines, with some output of its nodes', () => {
    const sources = explained('truncating').story?.events.map(({source}) => source) ?? []
    expect(sources.length).toBeLessThanOrEqual(10)
    expect(sources.filter(source => source === 'output')).toHaveLength(3)
  })

  it('leaves out the kill of a node that has no part in it', () => {
    const faults = explained('truncating').story?.events.filter(({source}) => source === 'fault')
    expect(faults?.map(({text}) => text)).not.toContain('a kill of another node')
  })

  it("keeps a node's output as text, and its secrets out", () => {
    const {lines, story} = explained('<script>x</script> password=hunter2hunter2')
    const page = storyFigures(story as never)
    expect([page.includes('<script>'), page.includes('script')]).toEqual([false, true])
    expect(JSON.stringify([lines, page])).not.toContain('hunter2')
  })
})
