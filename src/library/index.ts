/** Temporary clusters with fault injection, for tests. */

import {exposureWarning} from '../cluster/supervisor/files/client-host.ts'
import {scratch} from '../cluster/supervisor/up.ts'
import {configuredEngine} from '../engines/settings.ts'
import {Cluster} from './cluster.ts'
import {type ClusterOptions, parseOptions} from './options.ts'

export type {ActionResult, LinkShape, NodeEffect} from '../base/contracts/action.ts'
export type {JournalEvent} from '../base/contracts/journal.ts'
export type {RequestFault} from '../cluster/faults/kinds/request.ts'
export type {Cluster, ClusterState, NodeSelector, SelectorOptions, Undoable} from './cluster.ts'
export type {ClusterOptions} from './options.ts'
export type {TopicOptions} from './topics.ts'

/**
 * Starts a cluster on free ports, in a temporary directory. The cluster and its data are removed by `end()`, at the
 * end of an `await using` block, or when this process exits for any reason. Rejects invalid options before it starts.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const {topics, set, config, engine, ...rest} = parseOptions(options)
  const {layout, ...choice} = await configuredEngine(engine, {}, {...rest, set, config}, 'setting')
  const request = {...rest, ...choice, ...layout, wait: true}
  const {client, snapshot, notes} = await scratch(request, {name: 'chronik library', pid: process.pid})
  if (config) for (const note of notes) process.emitWarning(note, {code: 'CHRONIK_CONFIG'})
  const warning = exposureWarning(snapshot)
  if (warning) process.emitWarning(warning, {code: 'CHRONIK_UNAUTHENTICATED'})
  const cluster = new Cluster(client, snapshot, topics)
  try {
    await cluster.open()
    return cluster
  } catch (error) {
    await cluster.end()
    throw error
  }
}
