import {DEFAULT_SETTINGS, type NodeSettings} from '../../base/contracts/node-config.ts'
import {loggedActions} from '../../cluster/supervisor/action-log.ts'
import type {ClusterSpec} from '../../cluster/supervisor/files/spec.ts'
import {contractOf} from '../../engines/index.ts'
import {recordedIncidents} from './recorded.ts'
import type {TestCase} from './test-case.ts'

/** What users did to a cluster since a time, for a temporary cluster with the same size and settings. */
export function sessionTestCase(dir: string, spec: ClusterSpec, sinceWallMs: number): TestCase {
  const records = loggedActions(dir).filter(record => record.atMs >= sinceWallMs)
  const controllers = spec.controllers?.length
  const nodes = (records[0]?.clusterSize ?? spec.nodes.length) - (controllers ?? 0)
  const changed = Object.entries(spec.settings).filter(
    ([name, value]) => value !== DEFAULT_SETTINGS[name as keyof NodeSettings],
  )
  return {
    cluster: {nodes, controllers, settings: Object.fromEntries(changed)},
    // The cluster has reacted to a fault by then; the rest of a pause is the user's.
    incidents: recordedIncidents(records, contractOf(spec).rules.leaderWithinMs),
  }
}
