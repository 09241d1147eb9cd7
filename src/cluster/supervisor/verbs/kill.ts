import {setTimeout} from 'node:timers/promises'
import {type NodeEffect, shortName} from '../../../base/contracts/action.ts'
import type {ActionOutcome, Fact} from '../../../base/contracts/fact.ts'
import {removedBy} from '../../../base/contracts/power-loss.ts'
import {groupLabel} from '../../../base/contracts/terms.ts'
import {ChronikError, EXIT} from '../../../base/errors.ts'
import type {NodeId} from '../../../base/ids.ts'
import {realWallMs} from '../../../base/io/node/real-time.ts'
import {within} from '../../../base/io/node/within.ts'
import {majorityOf} from '../../../base/majority.ts'
import {formatDuration} from '../../../base/units.ts'
import {contractOf} from '../../../engines/index.ts'
import type {Action} from '../../faults/catalogue.ts'
import {requireCrashPoint} from '../../faults/crash-point.ts'
import {isFilePoint} from '../../faults/file-point.ts'
import {losePower, mustBeLossy, requireModel, requireWriteTracking, writersMustEnd} from '../faults/power-loss.ts'
import type {NodeHandle} from '../processes/node-handle.ts'
import {killAt, waitWhen} from './kill-at.ts'
import {startAgainAfter} from './start-again.ts'
import {type ActionContext, allDone, type Cluster, processOf, type Verb} from './verb.ts'

type Kill = Extract<Action, {do: 'kill'}>

const LEADER_MS = 30_000
/** How long an exit is awaited after a signal other than SIGKILL, which a program may ignore. */
const EXIT_MS = 10_000
/** The default time limit for reaching a crash point or a condition. */
const TRIGGER_MS = 30_000

/** Sends SIGKILL or another signal: at once, at a crash point, when a condition holds, or repeatedly. */
export const kill: Verb<'kill'> = {
  waits: ({repeat = 1, when, at}) => repeat > 1 || when !== undefined || at !== undefined,
  run(action, cluster, context) {
    if ((action.repeat ?? 1) > 1) return killRepeatedly(action, cluster, context)
    if (action.when !== undefined) return killWhen(action, action.when, cluster, context)
    if (action.at !== undefined) return killAtPoint(action, action.at, cluster, context)
    if (action.afterStartMs !== undefined) return killStarting(action, action.afterStartMs, cluster, context)
    return killNow(action, cluster, context)
  },
}

async function killNow(action: Kill, cluster: Cluster, context: ActionContext): Promise<ActionOutcome> {
  const {by} = context
  const who = await victims(action, cluster, {areKilledAtOnce: (action.signal ?? 'SIGKILL') === 'SIGKILL'})
  startAgainAfter(action.forMs, 'kill', who, cluster, by)
  const facts: Fact[] = []
  const report = (fact: Fact): void => {
    facts.push(fact)
    context.report(fact)
  }
  const group = action.who.group ?? cluster.metadataGroup
  const led = cluster.leader(group)
  const replicas = group === cluster.metadataGroup ? undefined : led?.node.group(group)?.voters
  const requestedMs = performance.now()
  const did = await allDone(who.map(n => killOne(n, {group, led, action, cluster, order: context, say: report})))
  const diedWallMs = realWallMs()
  await reportFailover(who, {
    group,
    replicas,
    led,
    orderedMs: requestedMs,
    timeoutMs: action.timeoutMs ?? LEADER_MS,
    cluster,
    say: report,
  })
  await Promise.all(who.map(n => n.filesFetched))
  if (action.powerLoss) await cutPower(who, did, {...action, diedWallMs}, cluster, {...context, report})
  return {did, facts}
}

function modelOf({fileSystem, strictNames}: Kill): Kill['fileSystem'] {
  return fileSystem ?? (strictNames ? 'posix' : undefined)
}

/** Refuses a power loss that cannot be simulated, before any node is killed. */
async function victims(action: Kill, cluster: Cluster, {areKilledAtOnce = false} = {}): Promise<NodeHandle[]> {
  if (action.powerLoss) mustBeLossy(cluster.spec)
  if (action.powerLoss) requireModel(modelOf(action), cluster.spec)
  const who = await cluster.chosen(action.who)
  if (!action.powerLoss) return who
  // This check blocks the proxies. A running node could start an election meanwhile, and fsync its log with its vote.
  const resumes = areKilledAtOnce ? who.flatMap(n => n.stopForKill() ?? []) : []
  try {
    requireWriteTracking(who)
  } catch (error) {
    for (const resume of resumes) resume()
    throw error
  }
  return who
}

/** Discards unsynced data of killed nodes, and adds what was lost to their effects. */
async function cutPower(
  who: readonly NodeHandle[],
  did: readonly NodeEffect[],
  action: Kill & {diedWallMs: number},
  cluster: Cluster,
  {by, report}: ActionContext,
): Promise<void> {
  await writersMustEnd(who)
  const seed = action.seed ?? cluster.random.u32().toString(16)
  const how = {seed, all: action.losesAll === true, fileSystem: modelOf(action), diedWallMs: action.diedWallMs}
  for (const fact of losePower(who, how, by, cluster)) {
    who.find(n => n.config.node === fact.node)?.fileRules?.markPowerLoss()
    report(fact)
    const effect = did.find(d => d.node === fact.node)
    if (effect) effect.removed = removedBy(fact.node, fact.lost, fact)
  }
}

interface Led {
  node: NodeHandle
  term: number
}

async function killOne(
  n: NodeHandle,
  o: {group: string; led?: Led; action: Kill; cluster: Cluster; order: ActionContext; say(fact: Fact): void},
): Promise<NodeEffect> {
  const {group, led, cluster, order, say} = o
  const {signal = 'SIGKILL', waitMs = EXIT_MS} = o.action
  const {node} = n.config
  if (!n.running) {
    say({fact: 'already', node, state: n.state})
    return {node, outcome: 'unchanged', effect: `already ${n.state}`}
  }
  const process = processOf(n)
  const pid = n.id && {pid: n.id.pid}
  const was = n.group(group)?.role
  if (led?.node === n) {
    const leads = (n.live?.partitions ?? []).filter(p => p.leader === node).map(p => `${p.topic}/${p.partition}`)
    const leadsToo = leads.filter(other => other !== group)
    say({fact: 'was leader', node, group, ...labelOf(group, cluster), term: led.term, leadsToo})
  }
  const text = `n${node} kill ${signal} ${n.label}${was ? ` (${was})` : ''} by ${order.by.name} (pid ${order.by.pid})`
  const data = {action: 'kill', signal, ...pid, was, incarnation: n.incarnation}
  const event = cluster.journal.add('fault', text, {node, data})
  const begunMs = performance.now()
  if (!n.signal(signal as NodeJS.Signals, 'killed', shortName(order.by))) {
    // Its other processes may still be running.
    await n.exited
    return {node, outcome: 'unchanged', effect: 'was gone already', ...pid, was, event: event.number}
  }
  const dies = n.exited.then(() => true)
  if (!(await cluster.waitingFor(`n${node} to exit`, signal === 'SIGKILL' ? dies : within(dies, waitMs)))) {
    n.expectKilled(undefined)
    const message = `n${node} received ${signal} but is still running after ${formatDuration(waitMs)}.`
    throw new ChronikError('CHRONIK_LIVES_ON', EXIT.unknown, message, {next: `chronik kill ${node}`})
  }
  const afterMs = performance.now() - begunMs
  await n.confirmGone()
  say({fact: 'gone', node, signal, ...process, afterMs})
  return {node, outcome: 'applied', effect: 'killed', ...pid, afterMs, was, event: event.number}
}

/** Reports the new leader after a leader was killed, or the loss of the quorum. */
async function reportFailover(
  who: readonly NodeHandle[],
  o: {
    group: string
    replicas?: readonly NodeId[]
    led?: Led
    orderedMs: number
    timeoutMs: number
    cluster: Cluster
    say(fact: Fact): void
  },
): Promise<void> {
  const {group, replicas, led, orderedMs, timeoutMs, cluster, say} = o
  // A partition may have fewer replicas than the cluster has nodes.
  const voters = replicas ? cluster.nodes.filter(n => replicas.includes(n.config.node)) : cluster.voters
  const running = (): number => voters.filter(n => n.running && !n.paused).length
  const counts = {quorum: replicas ? majorityOf(replicas.length) : cluster.quorum, nodes: voters.length}
  const elected = (): Led | undefined => {
    const now = cluster.leader(group)
    return now && led && now.term > led.term && now.node.group(group)?.serving ? now : undefined
  }
  const wasLeader = led !== undefined && who.includes(led.node)
  const isDecided = (): true | undefined =>
    !wasLeader || running() < counts.quorum || elected() !== undefined || undefined
  await cluster.waitingFor(`a new leader of ${group}`, cluster.until(isDecided, timeoutMs))
  const next = wasLeader && elected()
  const afterMs = performance.now() - orderedMs
  if (running() < counts.quorum) say({fact: 'no quorum', running: running(), ...counts})
  else if (next) say({fact: 'new leader', node: next.node.config.node, term: next.term, afterMs, ...counts})
  else if (wasLeader && timeoutMs > 0)
    say({fact: 'no new leader', group, ...labelOf(group, cluster), forMs: timeoutMs, ...counts})
}

function labelOf(group: string, {spec}: Cluster): {label?: string} {
  const label = groupLabel(contractOf(spec), group)
  return label === undefined ? {} : {label}
}

/** Interrupts the recovery of a broker that has no crash points. */
async function killStarting(
  action: Kill,
  afterMs: number,
  cluster: Cluster,
  context: ActionContext,
): Promise<ActionOutcome> {
  const who = await cluster.chosen(action.who)
  const down = who.filter(n => !n.running)
  for (const {node} of down.map(n => n.config))
    cluster.journal.add('node', `n${node} start, to be killed after ${formatDuration(afterMs)}`, {node})
  const booted = allDone(down.map(n => cluster.boot(n)))
  const spawned = cluster.until(() => down.every(n => n.running) || undefined, TRIGGER_MS)
  await Promise.all([setTimeout(afterMs), Promise.race([spawned, booted])])
  const killed = await killNow({...action, who: {nodes: who.map(n => n.config.node)}}, cluster, context)
  await booted
  return killed
}

async function killAtPoint(
  action: Kill,
  point: string,
  cluster: Cluster,
  context: ActionContext,
): Promise<ActionOutcome> {
  requireCrashPoint(point, contractOf(cluster.spec))
  if (isFilePoint(point)) cluster.require(['disk'])
  const who = await victims(action, cluster)
  const facts: Fact[] = []
  const report = (fact: Fact): void => {
    facts.push(fact)
    context.report(fact)
  }
  const seed = action.seed ?? (action.powerLoss ? cluster.random.u32().toString(16) : undefined)
  const dying = killAt(who, point, action.waitMs ?? TRIGGER_MS, context.by, {
    journal: cluster.journal,
    group: action.who.group ?? cluster.metadataGroup,
    report,
    signal: context.signal,
    start: (nodes, how) => startTogether(nodes, how, cluster),
    async died(n, effect) {
      if (!action.powerLoss) return
      const how = {...action, seed, diedWallMs: realWallMs()}
      // Again, because the journal may have become incomplete during the wait.
      requireWriteTracking([n])
      await cluster.inTurn(() => cutPower([n], [effect], how, cluster, {...context, report}))
    },
  })
  const did = await cluster.waitingFor(`the crash point ${point}`, dying)
  startAgainAfter(action.forMs, 'kill', who, cluster, context.by)
  return {did, facts}
}

/** In one turn, because a node may not become ready without its peers. */
function startTogether(
  nodes: readonly NodeHandle[],
  how: {dieAt: string; by: string},
  cluster: Cluster,
): Array<Promise<unknown>> {
  if (nodes.length === 0) return []
  const booting = new Promise<Array<Promise<unknown>>>(resolve => {
    void cluster.inTurn(() => {
      const boots = nodes.map(n => cluster.boot(n, how))
      resolve(boots)
      return Promise.allSettled(boots)
    })
  })
  return nodes.map(async (_, i) => (await booting)[i])
}

/** Kills the nodes on which the condition first holds. The role `leader` is resolved at that moment. */
async function killWhen(action: Kill, when: string, cluster: Cluster, context: ActionContext): Promise<ActionOutcome> {
  const group = action.who.group ?? cluster.metadataGroup
  const leads = 'role' in action.who && action.who.role === 'leader'
  const who = leads ? [] : await cluster.chosen(action.who)
  const holding = waitWhen(when, action.waitMs ?? TRIGGER_MS, {
    group,
    signal: context.signal,
    nodes: () => (leads ? cluster.nodes.filter(n => n === cluster.leader(group)?.node) : who),
    until: (fact, withinMs) => cluster.until(fact, withinMs),
  })
  const nodes = await cluster.waitingFor(`${when} in ${group}`, holding)
  context.report({fact: 'condition holds', when, nodes})
  const {when: _when, waitMs: _waitMs, ...now} = action
  return cluster.act({...now, who: {nodes, group}}, context.by, context.report, context.signal)
}

/** Repeats kill, wait and start, and resolves the selector each time. Other actions may run in between. */
async function killRepeatedly(action: Kill, cluster: Cluster, context: ActionContext): Promise<ActionOutcome> {
  const {repeat = 1, forMs = 0, ...once} = action
  const all: ActionOutcome = {did: [], facts: []}
  const take = ({did, facts}: ActionOutcome): void => {
    all.did.push(...did)
    all.facts.push(...facts)
  }
  for (let number = 1; number <= repeat && !context.signal.aborted && !cluster.isOver; number++) {
    const round: Fact = {fact: 'round', number, of: repeat}
    all.facts.push(round)
    context.report(round)
    const done = await cluster.act(once, context.by, context.report, context.signal)
    take(done)
    // Ends early if the requester disconnects.
    const downtime = setTimeout(forMs, undefined, {signal: context.signal}).catch(() => undefined)
    await cluster.waitingFor('the time given with --for to pass', downtime)
    const nodes = done.did.map(d => d.node)
    // Even if the requester has disconnected, because nothing else would restart these nodes.
    if (nodes.length > 0 && !cluster.isOver)
      take(await cluster.act({do: 'start', who: {nodes}}, context.by, context.report))
  }
  return all
}
