// Runs a lab that needs `generated-calls`. It starts servers of its own, so the lab has only `restarts` and its checks.

import {lacksOfEngine, unmetNeed} from '../base/contracts/capabilities.ts'
import type {OpenItem} from '../base/contracts/work.ts'
import {realWallMs} from '../base/io/node/real-time.ts'
import {count} from '../base/plural.ts'
import {parseDuration} from '../base/units.ts'
import {untestedClaim} from '../checks/claims/index.ts'
import {contractOf, DEFAULT_ENGINE} from '../engines/index.ts'
import type {Lab} from '../lab/api.ts'
import {DEFAULT_LIMIT_MS, RestartSearch} from '../search/restart/search.ts'
import {emit, type HostEnd, searchHostOf} from './hosting.ts'
import type {HostedRun} from './resolved-run.ts'
import {RestartServers} from './restart-servers.ts'
import {contextWithoutCluster, runGuarded, runWithoutCluster} from './without-cluster.ts'

/** A server mostly waits, for quiet and for restarts. */
const WORKERS = {lightweight: 3, other: 1}

export async function onOwnServers(run: HostedRun, lab: Lab, signal: AbortSignal): Promise<HostEnd> {
  const contract = contractOf(run)
  const unmet = unmetNeed(lacksOfEngine(contract), lab.about.needs)
  const servers = unmet ? undefined : await RestartServers.of(run, lab)
  const {accepted, judged, note, rerun} = searchHostOf(run, signal, () => context)
  const forMs = timeOf(run)
  const workers = run.jobs ?? WORKERS[contract.lightweight ? 'lightweight' : 'other']
  const progress = (text: string): void => emit({say: 'progress', text})
  const {runDir, failFast, request} = run
  const engine = run.engine ?? DEFAULT_ENGINE
  const isShare = run.endsAtWallMs !== undefined
  const search =
    servers &&
    new RestartSearch(servers, {
      seed: request.seed,
      signal,
      forMs,
      workers,
      failFast,
      accepted,
      isShare,
      runDir,
      judged,
      note,
      rerun,
      program: [engine, servers.release].filter(Boolean).join(' '),
      progress,
      suspected: text => emit({say: 'suspect', text}),
    })
  const restarts = search && {
    search(): Promise<void> {
      emit({say: 'extend', ms: forMs ?? DEFAULT_LIMIT_MS})
      return search.search()
    },
    check: search.check.bind(search),
  }
  const context = contextWithoutCluster(run, lab, signal, {reason: 'has servers of its own', restarts})
  const nodes = Math.max(...(servers?.sizes ?? [1]))
  emit({say: 'cluster', cluster: {scratch: true, name: 'scratch', nodes, engine, release: servers?.release}})
  const work = async (): Promise<void> => {
    if (unmet) context.skip({title: lab.about.name}, unmet)
    else await runGuarded(lab, context)
  }
  const end = await runWithoutCluster(context, work, async () => servers?.close())
  // A saved case has the restarts of its finding only.
  const obstacle = run.lab.foreign ? undefined : servers?.obstacle
  const claims = obstacle === undefined ? undefined : [untestedClaim('power-loss', obstacle, request.waive)]
  return {
    ...end,
    claims,
    findings: search?.tally.notes,
    leftOpen: search && isShare ? leftOpenBy(search, lab) : undefined,
  }
}

/** Tells `verify all` that the suite's share of the time was too short. */
function leftOpenBy({tally}: RestartSearch, {about: {name}}: Lab): OpenItem[] {
  const detail = `stopped after ${count(tally.counts.sequences, 'sequence')}`
  return tally.lacks(1) || tally.lacks(3) ? [{kind: 'suite', name, result: 'open', reason: 'out of time', detail}] : []
}

function timeOf({request, endsAtWallMs = Infinity}: HostedRun): number | undefined {
  const ms = Math.min(request.for === undefined ? Infinity : parseDuration(request.for), endsAtWallMs - realWallMs())
  return ms < Infinity ? ms : undefined
}
