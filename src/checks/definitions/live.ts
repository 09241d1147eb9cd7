import {offers} from '../../base/contracts/capabilities.ts'
import {brokersOf, controllersOf} from '../../base/contracts/layout.ts'
import {outOfSync} from '../../base/contracts/node-state.ts'
import {hasCommitIndex, NO_COMMIT_INDEX} from '../../base/contracts/reported-indexes.ts'
import {endOfLimit} from '../../base/cpu-waits.ts'
import type {GroupName, NodeId, Term} from '../../base/ids.ts'
import {distinct, some} from '../../base/lists.ts'
import {majorityOf} from '../../base/majority.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {notCaughtUp} from '../catch-up.ts'
import {defineCheck, nothingToCheck} from '../check.ts'
import {
  type About,
  type Evidence,
  type EvidenceSet,
  type FaultRecord,
  metadataGroupOf,
  type PushedChange,
  type StartRecord,
} from '../evidence.ts'
import {mayBeNewReplica, startsAnew, withoutLateReports} from '../lost-state.ts'
import {noWrites} from '../no-writes.ts'
import {Permissions} from '../promise/permissions.ts'
import {dueTo} from '../timeouts.ts'
import {fail, type Judgement, notApplicable, pass, unknown} from '../verdict.ts'
import {changeCite, changeWords, nodeWords} from '../words.ts'
import {deathsOf, quorumAgain, withoutQuorum} from './downtime.ts'

export const oneLeaderPerTerm = defineCheck({
  name: 'one-leader-per-term',
  title: 'at most one leader in each term',
  description: 'A group has at most one leader per term.',
  source: 'Raft state',
  needs: ['raft-state'],
  evidence: ['changes'],
  judge: (e, about) => {
    const expected = 'no two nodes lead the same group in the same term'
    const permissions = new Permissions(e, about)
    // Any node may have voted for both.
    const mayElectAgain = (first: PushedChange, second: PushedChange): boolean =>
      about.nodes.some(node => permissions.mayForgetVote(node, first.atMs, second.atMs))
    const leaders = new Map<string, PushedChange>()
    const twice: Array<[PushedChange, PushedChange]> = []
    for (const change of e.changes) {
      if (change.role !== 'leader') continue
      const key = `${change.group} ${change.term}`
      const known = leaders.get(key)
      if (!known || mayElectAgain(known, change)) leaders.set(key, change)
      else if (known.node !== change.node) twice.push([known, change])
    }
    if (leaders.size === 0)
      return nothingToCheck({expected, seen: 'no node reported being leader', because: 'no election was seen'}, about)
    if (twice.length === 0)
      return pass({
        expected,
        seen: `${count(leaders.size, 'leadership')} observed, each in a different term`,
        occasions: leaders.size,
      })
    return fail({
      expected,
      anomalies: twice.map(([a, {atMs, group, node, term}]) =>
        anomaly('two-leaders', {nodes: [a.node, node], atMs}, {group, term}),
      ),
      cites: twice.flatMap(pair => pair.map(c => changeCite(c))),
    })
  },
})

interface TermSeen {
  node: NodeId
  group: GroupName
  term: Term
  atMs: number
  incarnation: string
  /** It arrived as a pushed change. A polled response may be overtaken by later changes of the same incarnation. */
  inOrder: boolean
  /**
   * The node was a candidate. It requests votes only after its term is on disk, so a crash before that may lose the
   * term.
   */
  stands: boolean
  /** The term that must be on its disk at that time: the one that it reports as synced, or has acted on. */
  synced?: Term
}

function standsIn(role: string): boolean {
  return role === 'candidate' || role === 'pre-candidate'
}

/** The terms of each group on each node in the order of observation, from pushed changes and polled responses. */
function termsSeen(e: Pick<EvidenceSet, 'changes' | 'readings'>) {
  const seen: Array<TermSeen> = []
  for (const {node, group, term, atMs, incarnation, role, syncedTerm, actedTerm} of e.changes)
    seen.push({
      node,
      group,
      term,
      atMs,
      incarnation,
      inOrder: true,
      stands: standsIn(role),
      synced: syncedTerm ?? actedTerm,
    })
  for (const r of e.readings)
    for (const g of r.live?.groups ?? [])
      seen.push({
        node: r.node,
        group: g.group,
        term: g.term,
        atMs: r.monotonicMs,
        incarnation: r.incarnation,
        inOrder: false,
        stands: standsIn(g.role),
        synced: g.syncedTerm ?? g.actedTerm,
      })
  return seen.sort((a, b) => a.atMs - b.atMs)
}

export const termMonotonic = defineCheck({
  name: 'term-monotonic',
  title: 'terms never decrease, even across restarts',
  description: "A node's term never decreases, even across restarts.",
  source: 'Raft state',
  needs: ['raft-state', 'per-node-state'],
  evidence: ['changes'],
  judge: (e, about) => {
    const expected = "each replica's term is monotonic"
    const newest = new Map<string, TermSeen>()
    /**
     * The highest term that was on a disk. For nodes that do not report it, the highest term in which the node was not
     * a candidate.
     */
    const kept = new Map<string, TermSeen>()
    const falls: KnownAnomaly[] = []
    let compared = 0
    const mayStartAnew = startsAnew(e, about)
    const permissions = new Permissions(e, about)
    const seen = withoutLateReports(termsSeen(e))
    const firstSeenMs = ({node, group, term, atMs}: TermSeen): number =>
      seen.find(s => s.node === node && s.group === group && s.term === term)?.atMs ?? atMs
    const mayHaveLost = (known: TermSeen, s: TermSeen): boolean =>
      s.term < known.term &&
      s.incarnation !== known.incarnation &&
      permissions.mayForgetVote(s.node, firstSeenMs(known), s.atMs)
    for (const s of seen) {
      const key = `${s.node} ${s.group}`
      const known = newest.get(key)
      if (known && (mayStartAnew(known, s) || mayHaveLost(known, s))) {
        newest.delete(key)
        kept.delete(key)
      }
      const last = newest.get(key)
      const mayBeLost = last && (last.synced !== undefined || last.stands) && last.incarnation !== s.incarnation
      const before = mayBeLost ? kept.get(key) : last
      const isLater = before !== undefined && (s.inOrder || s.incarnation !== before.incarnation)
      if (isLater && before.term > 0) compared++
      if (isLater && s.term < before.term)
        falls.push(
          anomaly(
            'term-decreased',
            {nodes: [s.node], atMs: s.atMs},
            {group: s.group, from: before.term, to: s.term, isAfterRestart: s.incarnation !== before.incarnation},
          ),
        )
      if (!before || s.term >= before.term) newest.set(key, s)
      const term = s.synced ?? (s.stands ? -1 : s.term)
      if (term >= (kept.get(key)?.term ?? 0)) kept.set(key, {...s, term})
    }
    if (falls.length === 0)
      return pass({expected, seen: `${count(newest.size, 'replica', 'replicas')} observed`, occasions: compared})
    return fail({
      expected,
      anomalies: falls,
      because: 'a node that returns to an earlier term can vote twice in it',
      cites: distinct(falls.flatMap(f => f.nodes)).map(node =>
        changeCite(e.changes.filter(c => c.node === node).slice(-1)[0]),
      ),
    })
  },
})

export const commitMonotonic = defineCheck({
  name: 'commit-monotonic',
  title: 'the commit index never decreases while a node runs',
  description: 'A commit index never decreases while the node runs.',
  source: 'Raft state',
  needs: ['raft-state', 'per-node-state', 'commit-index'],
  evidence: ['changes'],
  judge: (e, about) => {
    const {disks} = e
    const permissions = new Permissions(e, about)
    const changes = e.changes.filter(hasCommitIndex)
    if (changes.length === 0) return notApplicable(NO_COMMIT_INDEX)
    const expected = 'the commit index starts at or above its persisted value and is monotonic until the process exits'
    const newest = new Map<string, PushedChange>()
    const falls: Array<{change: PushedChange; from: number}> = []
    /** The terms in which a replica has copied a lower commit index from its leader. */
    const permitted = new Set<string>()
    let compared = 0
    for (const change of changes) {
      const key = `${change.node} ${change.incarnation} ${change.group}`
      const before = newest.get(key)
      newest.set(key, change)
      if (before && before.commit > 0) compared++
      if (!before || change.commit >= before.commit) continue
      if (mayBeNewReplica(change.group, {fromMs: before.atMs, toMs: change.atMs}, e, about)) continue
      const first = changes.find(({commit, group}) => group === change.group && commit > change.commit) ?? before
      if (permissions.mayDiscardCommitted(change, first.atMs)) continue
      const inTerm = `${key} ${change.term}`
      if (permissions.mayLowerCommit(change, permitted.has(inTerm))) permitted.add(inTerm)
      else falls.push({change, from: before.commit})
    }
    if (falls.length > 0)
      return fail({
        expected,
        anomalies: falls.map(({change: {atMs, commit, group, node, term}, from}) =>
          anomaly('commit-decreased', {nodes: [node], atMs}, {group, term, from, to: commit}),
        ),
        cites: falls.map(({change}) => changeCite(change)),
      })
    const allowed =
      permitted.size > 0 ? `; ${count(permitted.size, 'decrease')} on followers, as the engine declares` : ''
    return pass({
      expected,
      seen: `${count(newest.size, 'replica incarnation', 'replica incarnations')} observed over ${count(changes.length, 'change')}${allowed}${disks.length > 0 ? '; initial values are compared with the disks by hard-state-recovered' : ''}`,
      occasions: compared,
    })
  },
})

export const leaderElected = defineCheck({
  name: 'leader-elected',
  followsWait: true,
  title: 'a leader is elected after the fault, in a higher term',
  description:
    'After a kill, a node reports leadership in a higher term. The time limit starts when a quorum is available.',
  source: 'Raft state',
  needs: ['raft-state'],
  evidence: ['faults', 'changes'],
  judge: (e, about) => {
    const kills = e.faults.filter(f => f.landed && (f.ended?.length ?? 0) + (f.cutOff?.length ?? 0) > 0).reverse()
    // If the last kill hit no leader, the one before it caused the election.
    let judgement: Judgement | undefined
    for (const kill of kills) {
      const found = electedAfter(kill, e, about)
      if (found.result !== 'unknown') return found
      judgement ??= found
    }
    return (
      judgement ??
      unknown({
        reason: 'not exercised',
        expected: 'a leader in a higher term than before the fault',
        seen: 'no kill or partition took effect',
        because: 'no node was killed or isolated',
      })
    )
  },
})

function electedAfter(kill: FaultRecord, e: Evidence, about: About): Judgement {
  const metadata = metadataGroupOf(about)
  const expected = `a node that was not ${kill.cutOff ? 'cut off' : 'killed'} reports that it leads in a higher term within ${about.leaderWithinMs} ms`
  const of = e.changes.filter(c => c.group === metadata)
  // Only terms that had a leader count: one in which a killed node was only a candidate may be won by another node.
  const led = of.filter(c => c.role === 'leader' && (c.atMs <= kill.atMs || kill.ended?.includes(c.incarnation)))
  const before = Math.max(0, ...led.map(c => c.term))
  const isLeft = (c: PushedChange): boolean => !kill.ended?.includes(c.incarnation) && !kill.cutOff?.includes(c.node)
  const after = of.filter(c => c.atMs > kill.atMs && isLeft(c))
  const elected = after.find(c => c.role === 'leader' && c.term > before)
  const all = controllersOf(about).every(node => kill.nodes.includes(node))
  // An action may wait before it takes effect.
  const landedMs = kill.landedAtMs ?? kill.atMs
  const again = quorumAgain(deathsOf(e), controllersOf(about), about.quorum, landedMs)
  const fromMs = Math.min(again?.orderedMs ?? landedMs, elected?.atMs ?? Number.POSITIVE_INFINITY)
  const beganMs = again?.backMs ?? landedMs
  if (elected && elected.atMs <= endOfLimit(e.cpuWaits ?? [], beganMs, about.leaderWithinMs))
    return pass({
      expected: elected.atMs > beganMs + about.leaderWithinMs ? `${expected}, plus the waits for a CPU` : expected,
      seen: `n${elected.node} leads term ${elected.term} after ${Math.round(elected.atMs - fromMs)} ms${all ? ', a new incarnation' : ''}${elected.votes ? `, votes ${nodeWords(elected.votes)}` : ''}`,
      nodes: [elected.node],
      cites: [changeCite(elected)],
      occasions: 1,
    })
  const incarnations = (c: PushedChange): boolean => !e.exits.some(exit => exit.incarnation === c.incarnation)
  const leads = led.find(c => c.term === before && isLeft(c) && incarnations(c))
  if (!elected && leads && of.findLast(c => c.incarnation === leads.incarnation)?.role === 'leader')
    return unknown({
      reason: 'not exercised',
      expected,
      seen: `${changeWords(leads)} already`,
      because: `the node that was ${kill.cutOff ? 'cut off' : 'killed'} was no longer the leader, so no election was needed`,
      nodes: [leads.node],
    })
  const leader = elected ?? after.find(c => c.role === 'leader')
  if (leader) {
    const where = {nodes: [leader.node], atMs: leader.atMs}
    const found = elected
      ? anomaly('late-leader', where, {tookMs: Math.round(elected.atMs - fromMs)})
      : anomaly('leader-in-old-term', where, {term: leader.term, knownTerm: before})
    return fail({expected, anomalies: [found], cites: [changeCite(leader)]})
  }
  const last = [...new Map(after.map(c => [c.node, c])).values()]
  return fail({
    expected,
    anomalies: [anomaly('no-leader', {atMs: beganMs}, {withinMs: about.leaderWithinMs})],
    because:
      last.length === 0 ? 'no node reported a change after the fault' : `last reported: ${some(last.map(changeWords))}`,
    cites: last.map(c => changeCite(c)),
  })
}

export const writesResume = defineCheck({
  name: 'writes-resume',
  followsWait: true,
  title: 'writes are acknowledged again',
  description: 'Writes are acknowledged again.',
  source: 'client history',
  needs: [],
  evidence: ['windows'],
  judge: ({windows, history, ...e}, about) => {
    const short = windows.filter(w => w.acknowledged < w.wanted)
    const expected = windows.map(w => `${w.wanted} acknowledged ${w.what}`).join(', ')
    if (short.length === 0)
      return pass({
        expected,
        seen: windows.map(w => `${w.acknowledged} ${w.what} in ${Math.round(w.toMs - w.fromMs)} ms`).join(', '),
        occasions: windows.filter(w => w.wanted > 0).length,
      })
    const first = short[0]
    const earlier = history.some(
      o => o.do === 'send' && o.result === 'ok' && (o.endedAtMs ?? Number.POSITIVE_INFINITY) < first.fromMs,
    )
    const got = (w: (typeof short)[number]): string => (w.idle ? `none by ${w.idle.join(' ')}` : `${w.acknowledged}`)
    const seen = short.map(w => `${got(w)} ${w.what} in ${Math.round(w.toMs - w.fromMs)} ms`).join(', ')
    if (!earlier)
      return unknown({
        reason: 'not exercised',
        expected,
        seen,
        because: 'no write was acknowledged earlier either: no workload ran',
      })
    if (short.every(w => w.shortened)) return unknown({expected, seen, ...dueTo('stalled')})
    const none = [brokersOf(about), controllersOf(about)].flatMap(nodes =>
      withoutQuorum(deathsOf(e), nodes, majorityOf(nodes.length)),
    )
    const dead = none.find(({fromMs, toMs}) => fromMs <= first.fromMs && first.toMs <= toMs)?.dead
    const anomalies = short.map(noWrites)
    if (dead) {
      const because = `${nodeWords(dead)} were killed or stopped, and the remaining nodes are not a majority`
      return fail({expected, anomalies, seen, because, lines: [{label: 'cause', text: because}]})
    }
    return fail({expected, anomalies, seen, because: 'writes are no longer acknowledged although a quorum is running'})
  },
})

export const rejoinedAndCaughtUp = defineCheck({
  name: 'rejoined-and-caught-up',
  followsWait: true,
  title: 'the restarted node rejoins and catches up',
  description:
    'The node that restarted last follows until elected, and has everything committed before its return. Every other restarted node that the lab has waited for catches up too. On Kafka and attached brokers, it is in the ISR of all its partitions.',
  source: 'processes',
  needs: ['replica-state'],
  evidence: ['starts', 'readings'],
  judge: (evidence, about) => {
    const {starts, exits} = evidence
    const staysBehind = ({node, incarnation, awaitedAtMs, caughtUpAtMs}: StartRecord): boolean =>
      awaitedAtMs !== undefined &&
      caughtUpAtMs === undefined &&
      about.nodes.includes(node) &&
      !exits.some(exit => exit.incarnation === incarnation) &&
      !new Permissions(evidence, about).mayStayBehind(node, Infinity)
    const newest = [...new Map(starts.map(start => [start.node, start])).values()]
    const all = [starts[starts.length - 1], ...newest.filter(staysBehind)].map(one => judgeRejoin(one, evidence, about))
    return all.find(one => one.result === 'fail') ?? all.find(one => one.result === 'unknown') ?? all[0]
  },
})

function judgeRejoin(start: StartRecord, {readings, changes, exits}: Evidence, about: About): Judgement {
  const metadata = metadataGroupOf(about)
  const expected = 'the node follows the leader and has every entry that was committed when it restarted'
  if (start.caughtUpAtMs === undefined && exits.some(e => e.incarnation === start.incarnation && e.afterDamage))
    return notApplicable(`n${start.node} refuses to run on a damaged disk`)
  const own = readings.filter(r => r.incarnation === start.incarnation && r.live)
  if (own.length === 0)
    return unknown({
      reason: 'no evidence',
      expected,
      seen: `n${start.node} never responded`,
      because: 'the node was not observed after its restart',
      nodes: [start.node],
    })
  const led = changes.find(c => c.incarnation === start.incarnation && c.group === metadata && c.role === 'leader')
  const group = (r: (typeof own)[number]) => r.live?.groups.find(g => g.group === metadata)
  const last = own[own.length - 1]
  const state = group(last)
  const where = {nodes: [start.node], atMs: start.orderedAtMs}
  const ofNode = {expected, nodes: [start.node], cites: [readingCite(last)]}
  if (start.caughtUpAtMs === undefined && last.live && about.engine.rules.catchesUpByIsr) {
    const behind = outOfSync(last.live).map(p => `${p.topic}/${p.partition}`)
    if (behind.length > 0) return fail({...ofNode, anomalies: [anomaly('outside-isr', where, {partitions: behind})]})
  }
  const showsOnlyIsr = state ? about.lacks?.['commit-index'] : about.lacking || about.lacks?.['raft-state']
  if (showsOnlyIsr)
    return start.caughtUpAtMs === undefined
      ? unknown({
          reason: 'no evidence',
          ...ofNode,
          seen: `n${start.node} responds`,
          because: 'it was not observed to catch up',
        })
      : pass({...ofNode, seen: `n${start.node} is in the ISR of all its partitions again`, occasions: 1})
  if (!state) return fail({...ofNode, anomalies: [anomaly('group-not-running', where, {group: metadata})]})
  // A leader that a majority has elected since then was a follower before, and has what was committed;
  // `leader-has-committed` checks that.
  const elected = led && (led.votes?.length ?? 0) >= about.quorum ? led : undefined
  // An engine need not report who voted. A term above every earlier leader's then stands for the election.
  const wonNewTerm =
    !offers(about.engine, 'pushed-changes') &&
    about.lacks &&
    led &&
    !led.votes &&
    !changes.some(c => c.group === metadata && c.role === 'leader' && c.atMs < led.atMs && c.term >= led.term)
  if (led && !elected && !wonNewTerm && led.atMs < (start.caughtUpAtMs ?? Number.POSITIVE_INFINITY))
    return fail({
      expected,
      anomalies: [anomaly('leader-without-election', {...where, atMs: led.atMs}, {term: led.term})],
      cites: [changeCite(led)],
    })
  if (start.caughtUpAtMs === undefined && about.lacking !== undefined && state.synced >= state.commit)
    return unknown({
      reason: 'no evidence',
      expected,
      seen: `n${start.node} ${state.role} at term ${state.term}, 0 behind when it was last seen`,
      because: 'over the Kafka protocol only the leader reports replica progress, and it did not do so in time',
      nodes: [start.node],
      cites: [readingCite(last)],
    })
  if (start.caughtUpAtMs === undefined)
    return fail({
      ...ofNode,
      anomalies: [notCaughtUp(start.node, readings, {atMs: start.orderedAtMs, event: 'its restart'})],
    })
  return pass({
    expected,
    seen: `n${start.node} ${elected ? `elected in term ${elected.term} by ${nodeWords(elected.votes ?? [])}` : `${state.role} at term ${state.term}`}, caught up ${Math.round(start.caughtUpAtMs - start.orderedAtMs)} ms after the start command`,
    occasions: 1,
    nodes: [start.node],
    cites: [readingCite(last)],
  })
}

function readingCite(r: {node: NodeId; incarnation: string; source: string; pushed: boolean}) {
  return {kind: 'reading' as const, node: r.node, incarnation: r.incarnation, source: r.source, pushed: r.pushed}
}
