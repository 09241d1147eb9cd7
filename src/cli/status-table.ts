import {homedir} from 'node:os'
import {hidesQuorum} from '../base/contracts/attached.ts'
import {describeLoss} from '../base/contracts/describe-facts.ts'
import {describeGroup, describeLeader, describeQuorum} from '../base/contracts/describe-quorum.ts'
import {describeSize, type ProcessRole, rolesOf} from '../base/contracts/layout.ts'
import type {ClusterSnapshot, NodeView} from '../base/contracts/supervisor-protocol.ts'
import {oneLine} from '../base/one-line.ts'
import {formatAge, formatBytes, formatDuration} from '../base/units.ts'
import {visibleLength} from '../base/wrap.ts'
import {voteWord} from '../checks/words.ts'
import {contractOf} from '../engines/index.ts'
import {denseTable, naturalWidth, table} from './render/table.ts'
import {columns, painted, terminalColumns} from './terminal.ts'

/** Abbreviates the home directory as `~`. */
export function tildePath(path: string): string {
  const home = homedir()
  return path === home || path.startsWith(`${home}/`) ? `~${path.slice(home.length)}` : path
}

const DETAIL_MAX = 14

function clientHeading(snapshot: ClusterSnapshot): string {
  return contractOf(snapshot).lacks?.['kafka-protocol'] ? 'CLIENT' : 'KAFKA'
}

function addressesWord({hasOwnClient}: ClusterSnapshot): string {
  return hasOwnClient ? 'endpoints' : 'bootstrap'
}

/** The table of `cluster up`. */
export function upTable(snapshot: ClusterSnapshot): string {
  const rows = snapshot.nodes.map(n => [
    `n${n.id}`,
    role(n, snapshot),
    text(n.term),
    text(n.pid),
    ...listenerCells(snapshot, n),
  ])
  const nodes = columns([['NODE', 'ROLE', 'TERM', 'PID', clientHeading(snapshot), 'RAFT'], ...rows], new Set([2, 3]))
  return `${nodes}\n${addressesWord(snapshot)}  ${snapshot.bootstrap.join(',')}\ndata       ${tildePath(snapshot.dir)}`
}

interface StatusOptions {
  wide?: boolean
  colour?: boolean
  /** Default: that of the terminal. */
  width?: number
}

/** Of the status table. */
const NUMBER_COLUMNS = new Set([3, 4, 5, 6, 7, 8, 10])

/**
 * The table of `cluster status`: a line for the cluster, then one per node. If the terminal is too narrow, the details
 * and faults of the nodes move below the table, and then its columns move closer together.
 */
export function statusTable(snapshot: ClusterSnapshot, now: number, options: StatusOptions = {}): string {
  const {wide = false, colour = false, width = terminalColumns() ?? Infinity} = options
  const complete = statusRows(snapshot, now, {wide, colour, hasDetails: true})
  const hasDetails = wide || naturalWidth(complete) <= width
  const rows = hasDetails ? complete : statusRows(snapshot, now, {wide, colour, hasDetails})
  const isDense = !wide && naturalWidth(rows) > width && naturalWidth(rows, 1) <= width
  const lines = [
    ...packed(headline(snapshot, now, colour), width),
    isDense ? denseTable(rows, NUMBER_COLUMNS) : table(rows, NUMBER_COLUMNS, width),
    ...packed([describeGroup(snapshot), describeQuorum(snapshot), `data ${tildePath(snapshot.dir)}`], width),
  ]
  for (const n of wide ? [] : snapshot.nodes) {
    const isLong = (n.detail?.length ?? 0) > DETAIL_MAX
    // The caller explains a refusal at length.
    const isBelow = isLong ? n.state !== 'refused' : !hasDetails
    if (n.detail && isBelow) lines.push(`n${n.id} ${n.state} ${oneLine(n.detail)}`)
    if (!hasDetails && otherFaults(n).length > 0) lines.push(`n${n.id} faults: ${otherFaults(n).join(', ')}`)
  }
  lines.push(...(snapshot.lost ?? []).map(describeLoss))
  if (wide) lines.push(`${addressesWord(snapshot)} ${snapshot.bootstrap.join(',')}`)
  return lines.join('\n')
}

/** `hasDetails`: with the detail of each state, and a column for faults if there are any. */
function statusRows(
  snapshot: ClusterSnapshot,
  now: number,
  {wide, colour, hasDetails}: {wide: boolean; colour: boolean; hasDetails: boolean},
): string[][] {
  const head = ['NODE', 'STATE', 'ROLE', 'TERM', 'VOTE', 'COMMIT', 'APPLIED', 'LAG', 'PID', 'UP', 'RST']
  if (wide) head.push('BATCH', 'SYNC', clientHeading(snapshot), 'RAFT')
  const hasFaults = wide || (hasDetails && snapshot.nodes.some(n => otherFaults(n).length > 0))
  if (hasFaults) head.push('FAULTS')
  const rows = snapshot.nodes.map(n => {
    const all = [
      `n${n.id}`,
      hasDetails ? stateCell(n, wide ? Number.POSITIVE_INFINITY : DETAIL_MAX) : n.state,
      role(n, snapshot),
      text(n.term),
      voteWord(n.vote) ?? '-',
      text(n.commit),
      text(n.applied),
      text(n.lag),
      text(n.pid),
      n.uptimeMs === undefined ? `${formatAge(now - n.sinceWallMs)} ago` : formatAge(n.uptimeMs),
      String(n.restarts),
    ]
    if (wide) all.push(...commitCells(n), ...listenerCells(snapshot, n))
    if (hasFaults) all.push((wide ? n.faults : otherFaults(n)).join(', ') || '-')
    return all.map(cell => tinted(cell, n, colour))
  })
  return [head, ...rows]
}

/** Puts as many of the parts on each line as fit. */
function packed(parts: readonly string[], width: number): string[] {
  const lines: string[] = []
  for (const part of parts) {
    const joined = `${lines.at(-1)}   ${part}`
    if (lines.length > 0 && visibleLength(joined) <= width) lines[lines.length - 1] = joined
    else lines.push(part)
  }
  return lines
}

/** The mean size of a group commit, and the mean time of its write and fsync. */
function commitCells({live}: NodeView): [string, string] {
  const wal = live?.wal
  if (!wal || wal.batches === 0) return ['-', '-']
  return [formatBytes(Math.round(wal.bytes / wal.batches)), `${(wal.syncMs / wal.batches).toFixed(1)} ms`]
}

function headline(s: ClusterSnapshot, now: number, colour: boolean): string[] {
  const hidden = s.attached?.quorumDenied
    ? 'DescribeQuorum is not authorised'
    : s.attached?.separateControllers
      ? 'no response from the controllers'
      : 'no DescribeQuorum'
  const why = hidesQuorum(s.attached) ? hidden : s.engineFile?.contract.lacks?.['raft-state']
  const none = why ? `leader unknown (${why})` : 'no leader'
  const leader = describeLeader(s) ?? none
  const word = s.health === 'DEGRADED' && s.up < s.nodes.length ? `DEGRADED ${s.up} of ${s.nodes.length}` : s.health
  const parts = [
    `${s.cluster} · ${s.engine} · ${describeSize(s.nodes.length, s.controllers?.length)} · up ${formatDuration(Math.max(0, now - s.startedWallMs))}`,
    painted(word, s.health === 'HEALTHY' ? 'good' : 'bad', colour),
    leader,
  ]
  if (s.plant) parts.push(`PLANTED ${s.plant}`)
  if (s.heldBy) parts.push(`locked by ${s.heldBy}`)
  return parts
}

function tinted(line: string, node: NodeView, colour: boolean): string {
  if (!colour) return line
  if (node.state === 'up') return node.role === 'leader' ? painted(line, 'strong', true) : line
  return painted(line, node.state === 'starting' || node.state === 'paused' ? 'warn' : 'bad', true)
}

/** The state and as much of its detail as fits the column. The rest is printed below the table. */
function stateCell(n: NodeView, width: number): string {
  return n.detail && n.detail.length <= width ? `${n.state} ${n.detail}` : n.state
}

/** The faults that the state does not already show. */
function otherFaults({faults, state, detail}: NodeView): string[] {
  return faults.filter(fault => fault !== state && fault !== detail)
}

/** null: the node has no such listener, or it is not known. `roles` is left out in combined mode. */
export function listenersJson(
  s: ClusterSnapshot,
  n: NodeView,
): {roles?: ProcessRole[]; kafka: string | null; raft: string | null} {
  const roles = rolesOf(s, n.id)
  const address = (role: ProcessRole, {host, port}: NodeView['kafka']): string | null =>
    roles.includes(role) && port !== 0 ? `${host}:${port}` : null
  return {
    roles: (s.controllers ?? s.addedBrokers) && roles,
    kafka: address('broker', n.kafka),
    raft: address('controller', n.raft),
  }
}

function listenerCells(s: ClusterSnapshot, n: NodeView): string[] {
  const {kafka, raft} = listenersJson(s, n)
  return [kafka ?? '-', raft ?? '-']
}

function role(n: NodeView, s: ClusterSnapshot): string {
  if (!rolesOf(s, n.id).includes('controller')) return 'broker'
  if (n.role === undefined) return '-'
  if (n.observer) return 'observer'
  if (n.role === 'pre-candidate') return 'pre-vote'
  return n.role === 'leader' ? 'LEADER' : n.role
}

function text(n: number | undefined): string {
  return n === undefined ? '-' : String(n)
}

/** `cluster status --json`, as docs/commands.md describes it. */
export function statusJson(s: ClusterSnapshot): Record<string, unknown> {
  return {
    cluster: s.cluster,
    engine: s.engine,
    plant: s.plant,
    health: s.health,
    lost: s.lost?.map(describeLoss),
    group: s.group,
    leader: s.leader,
    leaderTerm: s.leaderTerm,
    quorum: s.quorum,
    controllerQuorum: s.controllerQuorum,
    bootstrap: s.bootstrap,
    dir: s.dir,
    nodes: s.nodes.map(n => ({
      id: n.id,
      state: n.state,
      detail: n.detail,
      role: n.role ?? null,
      observer: n.observer,
      term: n.term ?? null,
      vote: n.vote ?? null,
      commit: n.commit ?? null,
      applied: n.applied ?? null,
      lag: n.lag ?? null,
      pid: n.pid ?? null,
      ...listenersJson(s, n),
      uptimeMs: n.uptimeMs === undefined ? null : Math.round(n.uptimeMs),
      restarts: n.restarts,
      faults: n.faults,
      wal: n.live?.wal,
    })),
  }
}
