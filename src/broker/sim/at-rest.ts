import type {NodeId} from '../../base/ids.ts'
import {METADATA_GROUP, TRANSACTIONS_TOPIC} from '../../base/ids.ts'
import {oneOf, type Random} from '../../base/random.ts'
import type {CheckingClient} from '../../workloads/conformance/client.ts'
import type {Nodes} from '../../workloads/conformance/target.ts'
import {runTestCase, TEST_CASES, type TestCase, testCaseNamed} from '../../workloads/conformance/test-cases.ts'
import {Progress} from '../raft/progress.ts'
import type {RawNode} from '../raft/types.ts'
import {readTransactionRecord} from '../server/kafka/transactions/records.ts'
import {isEnding} from '../server/kafka/transactions/transaction.ts'
import type {Clients} from './clients.ts'
import type {SimCluster} from './cluster.ts'
import {type Drill, type OverBudget, testCaseOf} from './drills/drill.ts'
import {idleWaste} from './drills/idle.ts'
import {DRILLS} from './drills/index.ts'
import {wasMovedAway} from './settled.ts'
import {chance} from './streams.ts'
import {Watcher} from './watcher.ts'

/** How long the replicas may take to agree again, µs. */
const SETTLED_WITHIN = 3_000_000
/** An idle group must finish its work and sleep within this time, µs. */
const ASLEEP_WITHIN = 2_000_000
/**
 * A coordinator aborts an abandoned transaction after 2 s, and resends a marker that a fault has dropped after 5 s. In
 * µs.
 */
const TRANSACTIONS_END_WITHIN = 7_000_000
const TEST_CASE_MS = 3_000
const POLL_EVERY = 20_000
/** Logs without a new batch for this long are idle: the final idle mark takes 50 ms. */
const STILL_FOR = 150_000

/** The share of seeds that end with a drill. */
const DRILL_PERMILLE = 400

/** What the conformance client may run in a simulated cluster. */
export type FinalCase = TestCase | Drill
export const FINAL_CASES: readonly FinalCase[] = [...TEST_CASES, ...DRILLS]

export function finalCaseNamed(name: string): FinalCase {
  return DRILLS.find(drill => drill.name === name) ?? testCaseNamed(name)
}

export interface AtRestHost {
  cluster: SimCluster
  clients: Clients
  /** Planted bugs and harmless changes may affect performance, so it is measured only on the unmodified broker. */
  isAsShipped: boolean
  isOver(): boolean
  /** Why the cluster has not settled. */
  unsettled(): string | undefined
  count(what: string): void
  overBudget: OverBudget
  /** Called before the conformance client starts. */
  endFaults(): void
}

/**
 * Checks an idle cluster: the conformance client gets correct responses promptly, and afterwards all groups sleep and
 * stop writing. Resolves to the violation, if any. Without `testCases`, the seed chooses one.
 */
export async function checkAtRest(host: AtRestHost, testCases?: readonly FinalCase[]): Promise<string | undefined> {
  const {clients, cluster, count, isOver} = host
  const unsettled = (): string | undefined => host.unsettled() ?? leftOfFaults(cluster)
  const {machines, streams, loop} = cluster
  const until = async (within: number, fact: () => boolean): Promise<boolean> => {
    for (const end = loop.now + within; !fact(); ) {
      if (loop.now >= end || isOver()) return false
      await loop.run(loop.now + POLL_EVERY, isOver)
    }
    return true
  }
  const isSettled = (): boolean => unsettled() === undefined
  if (!(await until(TRANSACTIONS_END_WITHIN, () => unfinishedTransaction(cluster) === undefined)))
    return isOver() ? undefined : `the transaction of ${unfinishedTransaction(cluster)} never completes`
  const client = clients.checkingClient(
    machines.map(m => m.id),
    Math.min(3, machines.length),
  )
  const user = clients.client('visitor')
  const watchers = machines.map(machine => {
    const lab = cluster.network.port(user, machine)
    return {incarnation: machine.incarnation, watcher: new Watcher(lab.connect({path: machine.config.controlPath}))}
  })
  const random = streams.of('visitor')
  const nodes = nodesOf(cluster, client)
  const clocksAgree = new Set(machines.map(machine => machine.wallOffsetMs)).size === 1
  const keepsAcls = machines[0].config.settings.acls === 'kept'
  for (const [n, finalCase] of (testCases ?? [drawFinalCase(host, random)]).entries()) {
    const testCase = 'play' in finalCase ? testCaseOf(finalCase, cluster, host.overBudget) : finalCase
    if (!(await until(SETTLED_WITHIN, isSettled))) return isOver() ? undefined : unsettled()
    host.endFaults()
    let ended: {wrong: string | undefined} | undefined
    loop.schedule(0, user, 'visit', testCase.name, 0, () => {
      void runTestCase(client, testCase, {topic: `visited-${n}`, nodes, keepsAcls, clocksAgree, random}).then(wrong => {
        ended = {wrong}
      })
    })
    await loop.run(loop.now + 1_000 * (testCase.withinMs ?? TEST_CASE_MS), () => isOver() || ended !== undefined)
    if (isOver()) return undefined
    if (!ended) return `${testCase.name} never completes`
    if (ended.wrong !== undefined) return `${testCase.name}: ${ended.wrong}`
    count(`at rest: ${testCase.name}`)
  }
  const notAtRest = (): string[] =>
    machines.flatMap(({incarnation}) =>
      [...(incarnation?.view?.groups() ?? [])].flatMap(group => {
        if (wasMovedAway(incarnation, group.name)) return []
        const waits = waitsFor(group)
        if (waits !== undefined) return `${incarnation?.name} leads ${group.name}, and waits for n${waits}`
        // Observers learn of their leader from its heartbeats.
        if (group.name === METADATA_GROUP && incarnation?.view?.image.observers.length) return []
        return group.asleep ? [] : `${incarnation?.name} ${group.name} is not quiescent`
      }),
    )
  if (!(await until(ASLEEP_WITHIN, () => notAtRest().length === 0)))
    return isOver() ? undefined : `${ASLEEP_WITHIN / 1e6} s after the last request ${notAtRest().join('; ')}`
  let last = {batches: -1, since: 0}
  const isStill = (): boolean => {
    const batches = batchesOf(cluster)
    if (batches !== last.batches) last = {batches, since: loop.now}
    return loop.now - last.since >= STILL_FOR
  }
  if (!(await until(ASLEEP_WITHIN, isStill)))
    return isOver() ? undefined : 'quiescent groups keep writing to their logs'
  const wasteful = host.isAsShipped ? await idleWaste(cluster, isOver) : undefined
  if (wasteful) host.overBudget(`when idle, ${wasteful}`)
  let reported: Array<string | undefined> | undefined
  loop.schedule(0, user, 'watched', '', 0, () => {
    void Promise.all(watchers.map(({incarnation, watcher}) => (incarnation?.alive ? watcher.wrong() : undefined))).then(
      all => {
        reported = all
      },
    )
  })
  await loop.run(loop.now + SETTLED_WITHIN, () => isOver() || reported !== undefined)
  for (const {watcher} of watchers) watcher.close()
  if (isOver()) return undefined
  return reported ? reported.find(wrong => wrong !== undefined) : 'a node does not report its state'
}

function drawFinalCase({cluster: {machines, streams}, isAsShipped}: AtRestHost, random: Random): FinalCase {
  const drills = streams.of('drills')
  return isAsShipped && machines.length >= 3 && chance(drills, DRILL_PERMILLE)
    ? oneOf(drills, DRILLS)
    : oneOf(random, TEST_CASES)
}

function nodesOf(cluster: SimCluster, {kafka}: CheckingClient): Nodes {
  return {
    kill: async node => cluster.machine(node).kill(false),
    stop: async node => {
      const machine = cluster.machine(node)
      machine.stop()
      while (machine.incarnation) await kafka.pause(1)
    },
    start: async node => cluster.machine(node).start(),
    restartAll: async () => {
      for (const machine of cluster.machines) machine.kill(true)
      for (const machine of cluster.machines) machine.start()
    },
  }
}

/** A transactional id whose transaction is open, or is decided and lacks some of its markers. */
function unfinishedTransaction({machines}: SimCluster): string | undefined {
  for (const replica of machines.flatMap(({incarnation}) => [...(incarnation?.view?.replicas() ?? [])])) {
    if (replica.topic !== TRANSACTIONS_TOPIC || !replica.leading) continue
    for (const {key, value} of replica.compacted().values) {
      const record = readTransactionRecord(key, value)
      if (!record?.transaction) continue
      if (record.transaction.state === 'Ongoing' || isEnding(record.transaction)) return record.id
    }
  }
  return undefined
}

/** How many batches the nodes' current incarnations have written to their logs. */
function batchesOf({machines}: SimCluster): number {
  const groups = machines.flatMap(({incarnation}) => [...(incarnation?.view?.groups() ?? [])])
  return groups.reduce((sum, {log}) => sum + log.figures().batches, 0)
}

/** The member for which a leader awaits a response or has unsent entries. */
export function waitsFor({
  raft: {lastIndex, progress},
}: {
  raft: Pick<RawNode, 'lastIndex' | 'progress'>
}): NodeId | undefined {
  for (const [node, member] of progress) {
    const {match, next, paused} = member
    const underWay = member instanceof Progress ? member.inflights.count : 0
    if (paused || underWay > 0 || match !== lastIndex || next !== lastIndex + 1) return node
  }
  return undefined
}

/** Remaining effects of a healed fault, although every group is served and all replicas have converged. */
function leftOfFaults({machines, network, loop}: AtRestHost['cluster']): string | undefined {
  if (loop.now < network.heldUpUntil) return 'data delayed by a fault is still in flight'
  const full = machines.find(({incarnation}) => incarnation?.view?.isDiskFull())
  if (full) return `${full.incarnation?.name} still treats its disk as full`
  for (const {incarnation} of machines) {
    const alive = incarnation?.view?.alive()
    const unheard = machines.find(({id}) => !alive?.has(id))
    if (unheard) return `${incarnation?.name} has not heard from ${unheard.name}`
  }
  for (const {incarnation} of machines)
    for (const group of incarnation?.view?.groups() ?? [])
      if (group.leader === 0 && !wasMovedAway(incarnation, group.name))
        return `${incarnation?.name} knows no leader of ${group.name}`
  return undefined
}
