import {lagOf} from '../../base/contracts/catch-up.ts'
import type {EngineContract} from '../../base/contracts/engine.ts'
import type {Loss} from '../../base/contracts/fact.ts'
import type {FaultKind} from '../../base/contracts/faults.ts'
import {brokersOf} from '../../base/contracts/layout.ts'
import type {GroupState} from '../../base/contracts/node-state.ts'
import {reportedIndexes} from '../../base/contracts/reported-indexes.ts'
import type {ClusterHealth, ClusterSnapshot, NodeView} from '../../base/contracts/supervisor-protocol.ts'
import {groupLabel} from '../../base/contracts/terms.ts'
import type {NodeId} from '../../base/ids.ts'
import {majorityOf} from '../../base/majority.ts'
import {oneLine} from '../../base/one-line.ts'
import {packageVersion} from '../../base/package-root.ts'
import {contractOf} from '../../engines/index.ts'
import {attachedView} from './attached/attached.ts'
import {brokersAmong} from './brokers.ts'
import type {Fault} from './faults/list.ts'
import type {ClusterSpec} from './files/spec.ts'
import type {Journal} from './journal.ts'
import {showsLeader} from './leaders.ts'
import type {NodeHandle} from './processes/node-handle.ts'

/** Appended to the state of a running node that reaches no quorum. */
const CUT_OFF = 'cut off'

const FAULT_LABELS: Record<FaultKind, string> = {
  kill: 'timed',
  stop: 'timed',
  pause: 'paused',
  partition: CUT_OFF,
  link: 'link',
  clock: 'clock',
  disk: 'disk',
}

/** The health of a cluster in which a broker runs. `up`: nodes that run and are not cut off. */
function health(up: readonly NodeView[], quorum: number, nodes: readonly NodeView[], leader: boolean): ClusterHealth {
  if (up.filter(n => !n.observer).length < quorum) return 'NO QUORUM'
  if (!leader) return 'NO LEADER'
  return up.length < nodes.length || up.some(n => n.stateError) ? 'DEGRADED' : 'HEALTHY'
}

/** Do network partitions keep this node from reaching a quorum? */
export function isCutOff(node: NodeId, voters: readonly NodeId[], quorum: number, faults: readonly Fault[]): boolean {
  const cut = new Set<NodeId>()
  for (const {kind, undo} of faults)
    if (kind === 'partition' && 'release' in undo)
      for (const link of undo.release.links) if (link.includes(node)) cut.add(link[0] === node ? link[1] : link[0])
  return voters.filter(voter => !cut.has(voter)).length < quorum
}

/** A node as the table shows it. */
function view(
  n: NodeHandle,
  group: string,
  ofLeader: GroupState | undefined,
  faults: readonly Fault[],
  cutOff: boolean,
): NodeView {
  const unreadable =
    n.state === 'up' && n.stateError ? `but reports no state: ${oneLine(n.stateError.message)}` : undefined
  const detail = n.detail ?? (cutOff && n.state === 'up' ? CUT_OFF : unreadable)
  const state = n.group(group)
  const shown = n.running ? state : undefined
  const {commit, applied, lastIndex} = reportedIndexes(state)
  const lag = ofLeader && state && lagOf(state, ofLeader)
  return {
    id: n.config.node,
    state: n.state,
    ...(detail ? {detail} : {}),
    sinceWallMs: n.sinceWallMs,
    ...(shown ? {role: shown.role} : {}),
    ...(state ? {term: state.term, commit, lastIndex} : {}),
    ...(state?.vote === undefined ? {} : {vote: state.vote}),
    ...(shown ? {applied, serving: shown.serving} : {}),
    ...(lag === undefined ? {} : {lag}),
    ...(n.id ? {pid: n.id.pid, startTime: n.id.startTime} : {}),
    ...(n.running ? {uptimeMs: performance.now() - n.startedMs} : {}),
    ...(n.incarnation ? {incarnation: n.incarnation} : {}),
    kafka: n.config.kafka,
    raft: n.config.raft,
    controlPath: n.config.controlPath,
    dataDir: n.config.dataDir,
    logFile: n.logFile,
    logFrom: n.logFrom,
    restarts: n.restarts,
    faults: faults.filter(f => f.nodes.includes(n.config.node)).map(f => FAULT_LABELS[f.kind]),
    ...(n.live ? {live: n.live} : {}),
    ...(n.asOfWallMs === undefined ? {} : {asOfWallMs: n.asOfWallMs}),
    ...(n.failure && {failure: n.failure}),
    ...(n.stateError && {stateError: n.stateError.message}),
  }
}

interface SnapshotSource {
  readonly whyNoClock?: string
  spec: ClusterSpec
  dir: string
  nodes: readonly NodeHandle[]
  voters: readonly NodeHandle[]
  startedWallMs: number
  journal: Journal
  heldBy: {why: string} | undefined
  brokersStandAlone: boolean
  losses: {forGood: Loss[]}
}

/** The whole cluster at this moment; role, term and the like are those of `group`. */
export function buildSnapshot(
  c: SnapshotSource,
  group: string,
  leader: {node: NodeHandle; term: number} | undefined,
  faults: readonly Fault[],
): ClusterSnapshot {
  const ofLeader = leader?.node.group(group)
  const voters = c.voters.map(n => n.config.node)
  const quorum = majorityOf(voters.length)
  const nodes = c.nodes.map((n): NodeView => {
    const shown = view(n, group, ofLeader, faults, isCutOff(n.config.node, voters, quorum, faults))
    return voters.includes(shown.id) ? shown : {...shown, observer: true}
  })
  const up = nodes.filter(n => n.state === 'up' && n.detail !== CUT_OFF)
  const lost = c.losses.forGood
  const {addedBrokers, controllers} = c.spec
  const hasBroker = brokersOf({nodes, controllers}).some(n => n.state === 'up')
  const word = hasBroker ? health(up, quorum, nodes, leader !== undefined || !showsLeader(c.spec)) : 'DOWN'
  return {
    cluster: c.spec.name,
    clusterId: c.spec.clusterId,
    engine: c.spec.engine,
    engineFile: c.spec.engineOptions?.file,
    ...ownTermsOf(contractOf(c.spec)),
    ...(c.spec.engineOptions?.attached ? {attached: attachedView(c.spec.engineOptions.attached)} : {}),
    ...(c.spec.plant ? {plant: c.spec.plant} : {}),
    ...(c.spec.disk ? {disk: c.spec.disk} : {}),
    ...(c.whyNoClock && {whyNoClock: c.whyNoClock}),
    ...(c.spec.security ? {security: c.spec.security.level} : {}),
    ...(voters.length < nodes.length ? {voters: voters.length} : {}),
    ...(controllers && {controllers}),
    ...(addedBrokers && {addedBrokers}),
    dir: c.dir,
    version: packageVersion(),
    supervisorPid: process.pid,
    startedWallMs: c.startedWallMs,
    health: word === 'HEALTHY' && lost.length > 0 ? 'DEGRADED' : word,
    ...(lost.length > 0 ? {lost} : {}),
    up: up.filter(n => !n.stateError).length,
    group,
    leader: leader?.node.config.node ?? 0,
    leaderTerm: leader?.term ?? 0,
    quorum,
    nodes,
    faults: faults.map(({undo: _undo, event: _event, ...shown}) => shown),
    settings: c.spec.settings,
    bootstrap: served(c, leader?.node).map(n => `${n.config.kafka.host}:${n.config.kafka.port}`),
    listenHost: c.spec.clientHost?.listen,
    eventNumber: c.journal.number,
    ...(c.heldBy ? {heldBy: c.heldBy.why} : {}),
  }
}

/** The nodes whose addresses clients are given. */
function served({brokersStandAlone, nodes}: SnapshotSource, leader: NodeHandle | undefined): readonly NodeHandle[] {
  const areAlone = brokersStandAlone && nodes.every(n => (n.live?.brokersNamed ?? 1) <= 1)
  const follower = areAlone ? nodes.find(n => n.running && !n.paused && n !== leader) : undefined
  return follower ? [follower] : brokersAmong(nodes).filter(n => n.config.kafka.port !== 0)
}

/** `n1 candidate at term 9, n2 n3 killed` */
export function describeNodes(nodes: readonly NodeHandle[], group: string): string {
  const text = new Map<string, string[]>()
  for (const n of nodes) {
    const state = n.running && !n.paused ? n.group(group) : undefined
    const doing = state ? `${state.role} at term ${state.term}` : n.state
    text.set(doing, [...(text.get(doing) ?? []), `n${n.config.node}`])
  }
  return [...text].map(([doing, who]) => `${who.join(' ')} ${doing}`).join(', ')
}

function ownTermsOf(contract: EngineContract): Pick<ClusterSnapshot, 'hasOwnClient' | 'groupLabels'> {
  const label = groupLabel(contract, contract.metadataGroup)
  return label === undefined ? {} : {hasOwnClient: true, groupLabels: {[contract.metadataGroup]: label}}
}
