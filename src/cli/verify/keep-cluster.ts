// `verify --keep-cluster NAME`: the cluster of the first run that fails stays up under that name.
import {existsSync} from 'node:fs'
import {UsageError} from '../../base/errors.ts'
import {type ClusterPlace, locate} from '../../cluster/supervisor/registry.ts'
import {hasCommand} from '../../lab/request.ts'
import {nameInUse} from '../../run/temporary-cluster.ts'
import type {VerifyFlags} from './flags.ts'
import type {PlannedRun} from './plan.ts'

/** A search fails on clusters of its own, which it has replaced many times by then. */
export function canKeepCluster({lab, options}: Pick<PlannedRun, 'lab' | 'options'>): boolean {
  return !lab.hasWorkers && !hasCommand(options)
}

/** Where the cluster is to stay. Throws if the flag does not suit this command, or the name is in use. */
export function placeToKeep(
  flags: VerifyFlags,
  runs: readonly PlannedRun[],
  isNamed: boolean,
): ClusterPlace | undefined {
  const name = flags['keep-cluster']
  if (name === undefined) return undefined
  if (isNamed) throw new UsageError('--keep-cluster applies only to temporary clusters. A named one stays up anyway.')
  if (flags.for !== undefined || (flags.jobs ?? 1) > 1)
    throw new UsageError('--keep-cluster runs one suite at a time, so it cannot be combined with --jobs or --for.')
  if (runs.length > 0 && !runs.some(canKeepCluster))
    throw new UsageError('--keep-cluster does not apply to a search. Each of its findings has the files that failed.')
  const place = locate({cluster: name})
  if (existsSync(place.dir)) throw nameInUse(place)
  return place
}
