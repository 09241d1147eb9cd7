import type {ClusterSnapshot} from '../../../base/contracts/supervisor-protocol.ts'
import {METADATA_GROUP} from '../../../base/ids.ts'
import {formatCount} from '../../../base/units.ts'
import type {Action} from '../../../cluster/faults/catalogue.ts'
import {compareReplicas} from '../../../cluster/replica-logs/compare.ts'
import {isCutOff, isRunning} from '../focused.ts'
import type {Model, StoredVote} from '../model.ts'
import {checksOf} from '../verify-model.ts'
import {down, named, nodeIn, records, type Seen} from './seen.ts'

/** One task of the tour: its instructions, its test for completion, and its explanation. */
export interface Task {
  title: string
  ask: string
  /** The suggested keys. Any other way also counts. */
  type(was: ClusterSnapshot): string
  /** The action that prepares the cluster for the task; undefined if it is ready. */
  needs(now: ClusterSnapshot): Action | undefined
  /** The explanation, in the terms of the Raft paper, once the task is complete. */
  done(seen: Seen): string | undefined
  /** The task needs a leader in the selected group. If there was none, it restarts when one is elected. */
  ofLeader?: true
  /** The task is shown on the replica logs of a partition that the load writes to. */
  showsLogs?: true
  /** A hint for a user who did something else. */
  instead?(seen: Seen): string | undefined
}

const HEAL: Action = {do: 'heal', start: true}
const healthy = (now: ClusterSnapshot): Action | undefined =>
  now.health === 'HEALTHY' && !now.faults?.length ? undefined : HEAL
/** Long enough that a write is nearly always waiting for its fsync. */
const FSYNC_DELAY_MS = 2_000

const findLeader: Task = {
  title: 'Find the leader',
  ask: 'Three nodes replicate one log. One is the leader and the others are followers. Find the leader in the table and press its number.',
  type: () => '1, 2 or 3',
  needs: healthy,
  done: ({model, now}) =>
    now.leader !== 0 && model.selected === now.leader
      ? `n${now.leader} is the leader in term ${now.leaderTerm}. Each election starts a new term. The leader accepts all writes and replicates them. While its heartbeats (empty AppendEntries) keep arriving, no follower starts an election.`
      : undefined,
  instead: ({model, before}) =>
    model.selected === before.selected ? undefined : `n${model.selected} is a follower: look at the ROLE column.`,
}

const write: Task = {
  title: 'Write to it',
  ask: 'Start a workload that writes 50 records per second and reads them back. Below the table, "acked" counts the acknowledged writes.',
  type: () => 'b',
  needs: healthy,
  done: ({now, was}) =>
    records(now) > records(was)
      ? 'The leader appends each write to its log and sends it to the followers. Once a majority has it on disk, it is committed and then acknowledged. From now on, "missing" must stay at 0, whatever you break.'
      : undefined,
}

const killLeader: Task = {
  title: 'Kill the leader',
  ofLeader: true,
  ask: 'Kill the leader without warning (SIGKILL). Watch the ROLE and TERM columns to see which node takes over.',
  type: () => 'L',
  needs: healthy,
  done: ({now, was}) => {
    const old = nodeIn(now, was.leader)
    const fell = !old || !isRunning(old) || old.incarnation !== nodeIn(was, was.leader)?.incarnation
    if (!fell || now.leader === 0 || now.leaderTerm <= was.leaderTerm) return undefined
    return `n${was.leader} stopped responding. n${now.leader} became a candidate, raised the term from ${was.leaderTerm} to ${now.leaderTerm}, sent RequestVote and won a majority. Each node votes once per term, so no term has two leaders: Election Safety.`
  },
  instead: ({now, was}) => {
    const gone = down(now).filter(n => n.id !== was.leader)
    return gone.length > 0 && now.leader === was.leader
      ? `You killed ${named(gone)}, but n${now.leader} is still the leader in the same term. Kill the leader.`
      : undefined
  },
}

/** The latest term and vote on each disk, once the user has run `hardstate` or `wal dump`, or opened the WAL pane. */
function votesRead({command, focus, panes}: Model): StoredVote[] {
  const [name, subcommand] = command.state === 'done' && focus === 'output' ? (command.args ?? []) : []
  if (focus !== 'wal' && name !== 'hardstate' && !(name === 'wal' && subcommand === 'dump')) return []
  const latest = new Map(panes.wal.rows.flatMap(({stored}) => (stored ? [[stored.node, stored] as const] : [])))
  return [...latest.values()].sort((a, b) => a.node - b.node)
}

const readVote: Task = {
  title: 'Read the vote on the disk',
  ask: 'A node that lost its vote in a crash could vote twice in one term, so it persists its term and vote before it responds. Read them from disk.',
  type: () => ':hardstate  and Enter',
  needs: now => (now.leader === 0 ? HEAL : undefined),
  done: ({model, now}) => {
    const disks = votesRead(model)
    if (disks.length === 0) return undefined
    const {leader} = now
    if (leader === 0) return undefined
    const term = Math.max(0, ...disks.map(d => d.term))
    const voters = disks.filter(d => d.term === term && d.vote === leader).map(d => d.node)
    const behind = disks.filter(d => d.term < term)
    const isCompared = model.focus === 'output' && model.command.args?.[0] === 'hardstate'
    const group = model.group === METADATA_GROUP ? '' : ` for ${model.group}`
    const votes = voters.length > 0 ? `${named(voters)} voted for n${leader} in term ${term}` : `The term is ${term}`
    const old = behind[0] ? ` n${behind[0].node} missed the election: its disk still has term ${behind[0].term}.` : ''
    return `${votes}, as recorded on disk${group}${isCompared ? ', and "same" means that the running node agrees' : ''}. The Raft paper calls these values currentTerm and votedFor.${old}`
  },
}

const bringBack: Task = {
  title: 'Restart the killed node',
  ask: 'The killed node missed the election and all later writes. Select it, start it, and watch ROLE, TERM and LAG.',
  type: was => `${down(was)[0]?.id ?? 1}  s`,
  needs: now => (down(now).length > 0 ? undefined : {do: 'kill', who: {role: 'leader'}}),
  done: ({now, was}) => {
    const back = down(was).filter(n => {
      const node = nodeIn(now, n.id)
      return node?.state === 'up' && node.term === now.leaderTerm && node.lag === 0
    })
    if (now.leader === 0 || back.length < down(was).length) return undefined
    return `${named(back)} ${back.length > 1 ? 'are' : 'is'} back in term ${now.leaderTerm}. The leader found the last entry that both logs share and sent everything after it (AppendEntries), so the logs are identical: Log Matching. LAG 0 means that the node has caught up.`
  },
}

const cutOff: Task = {
  title: 'Isolate the leader',
  ofLeader: true,
  showsLogs: true,
  ask: "Each row below is one node's log, and each number the term of an entry. Select the leader and partition it from the others. What happens to the end of its log?",
  type: was => `${was.leader || 1}  P  and Enter`,
  needs: healthy,
  done: ({now, was}) => {
    const old = nodeIn(now, was.leader)
    if (!old || !isRunning(old) || now.leader === old.id || now.leader === 0) return undefined
    if (now.leaderTerm <= was.leaderTerm || (!isCutOff(old) && old.state !== 'paused')) return undefined
    return `The majority elected n${now.leader} in term ${now.leaderTerm}. n${old.id} may briefly act as the leader of term ${was.leaderTerm}, but it cannot commit without a majority. What it appended alone is marked "!": the others have term ${now.leaderTerm} there.`
  },
  instead: ({now, was}) => {
    const old = nodeIn(now, was.leader)
    if (old && !isRunning(old)) return `n${old.id} is down, not isolated. Press "a" to retry with all nodes up.`
    const cut = now.nodes.filter(n => isCutOff(n) && n.id !== was.leader)
    return cut.length > 0 && now.leader === was.leader
      ? `You isolated ${named(cut)}, but n${now.leader} is still the leader. Press H to heal, then isolate the leader.`
      : undefined
  },
}

const heal: Task = {
  title: 'Heal the network',
  showsLogs: true,
  ask: 'When the partition heals, the old leader finds a new leader in a higher term. Which of the two steps down, and what becomes of the entries marked "!"?',
  type: () => 'H',
  needs: now => {
    const apart = now.nodes.filter(n => isCutOff(n) || n.state === 'paused')
    if (apart.length === 0 && healthy(now)) return HEAL
    const replaced = now.leader !== 0 && apart.length > 0 && apart.every(n => n.id !== now.leader)
    return replaced ? undefined : {do: 'partition', who: {role: 'leader', group: now.group}}
  },
  done: ({model, now, was}) => {
    const apart = was.nodes.filter(n => isCutOff(n) || n.state === 'paused')
    const together = now.nodes.every(n => !isRunning(n) || (n.state === 'up' && n.term === now.leaderTerm))
    const {logs, truncations} = model.replicas
    const differ = logs && compareReplicas(logs).some(({marks}) => marks.length > 0)
    if (now.health !== 'HEALTHY' || !together || differ) return undefined
    const tail = truncations[`n${apart[0]?.id}`]
    const overwritten = tail
      ? `The log of n${now.leader} has overwritten its log from index ${tail.from}. That part was never committed or acknowledged.`
      : 'It had appended nothing while isolated, so nothing was overwritten.'
    return `${named(apart)} did: a node becomes a follower when it sees a higher term, here ${now.leaderTerm}. ${overwritten}`
  },
}

const loseMajority: Task = {
  title: 'Lose the majority',
  ask: 'Two of three nodes are a majority, also called a quorum. Kill two of them: select each, and kill it. What happens to "acked"?',
  type: () => '1  K  2  K',
  needs: healthy,
  done: ({now}) => {
    if (now.health !== 'NO QUORUM' && now.health !== 'DOWN') return undefined
    const left = now.nodes.filter(n => n.state === 'up')
    return `${left.length > 0 ? `${named(left)} is alone` : 'No node is running'}: it takes ${now.quorum} votes to elect a leader and ${now.quorum} replicas to commit a write, so "acked" stops growing. Raft gives up availability to stay consistent. Acknowledged writes are safe.`
  },
  instead: ({now}) => {
    const gone = down(now)
    const {length} = now.nodes
    return gone.length > 0
      ? `Without ${named(gone)}, ${length - gone.length} of ${length} are still a majority. Kill one more.`
      : undefined
  },
}

const powerLost = (seen: Seen) => seen.events.filter(e => e.data?.powerLoss === true)

const cutPower: Task = {
  title: 'Cut the power',
  showsLogs: true,
  ask: 'The followers now have slow disks, and "*" marks an entry that is not yet fsynced. It would survive a kill, in the page cache, but not a power loss. Cut the power to all nodes.',
  type: () => ':kill --all --power-loss --lose-all  and Enter',
  needs: now => {
    if (now.health !== 'HEALTHY') return HEAL
    if (now.faults?.some(({kind}) => kind === 'disk')) return undefined
    const nodes = now.nodes.filter(({id}) => id !== now.leader).map(({id}) => id)
    return {do: 'disk', who: {nodes}, trouble: {syncDelayMs: FSYNC_DELAY_MS}}
  },
  done: seen => {
    const lost = new Set(powerLost(seen).map(e => e.node))
    if (!seen.now.nodes.every(n => !isRunning(n) && lost.has(n.id))) return undefined
    const bytes = powerLost(seen).reduce((sum, e) => sum + Number(e.data?.unsyncedBytes ?? 0), 0)
    const gone =
      bytes > 0
        ? `${formatCount(bytes)} bytes were not yet fsynced, and "-!" marks a lost entry`
        : 'All writes were fsynced'
    return `All nodes are off. ${gone}. A node must fsync its term, vote and log (Raft's persistent state) before it responds. If it does, no acknowledged write is lost. The next task checks that.`
  },
  instead: seen => {
    const gone = down(seen.now)
    if (gone.length === 0) return undefined
    const lost = new Set(powerLost(seen).map(e => e.node))
    return gone.every(n => lost.has(n.id))
      ? `${named(gone)} lost power, but the other nodes are still running.`
      : `${named(gone)} stopped without a power loss. Press "a" to retry with all nodes up.`
  },
}

const startAll: Task = {
  title: 'Restore the power',
  ask: 'Start all nodes. They recover their logs from disk and elect a leader. The workload then reads back every acknowledged write.',
  type: () => ':start  and Enter',
  needs: now => {
    if (now.health === 'DOWN') return undefined
    return now.health !== 'HEALTHY' ? HEAL : {do: 'kill', who: {role: 'all'}, powerLoss: true}
  },
  done: ({model, now, events}) => {
    if (now.leader === 0 || down(now).length > 0) return undefined
    const leads = `n${now.leader} leads term ${now.leaderTerm}.`
    const rule =
      'A node votes only for a candidate whose log is at least as up to date as its own, so the winner has every committed entry: Leader Completeness.'
    if (model.loads.length === 0) return `${leads} ${rule}`
    const account = events.findLast(e => e.kind === 'load' && typeof e.data?.missing === 'number' && e.data.after)
    if (!account) return undefined
    const {acked, missing} = account.data as {acked: number; missing: number}
    if (missing > 0)
      return `${leads} But ${formatCount(missing)} of ${formatCount(acked)} acknowledged writes are missing. This is a broker bug; the events below list them.`
    return `${leads} All ${formatCount(acked)} acknowledged writes survived. ${rule}`
  },
}

const readVerdict: Task = {
  title: 'Read the verdict',
  ask: 'chronik can automate these tests. It kills nodes in several ways and compares their disks with the state they recover. This takes a while.',
  type: () => 'v  and Enter',
  needs: healthy,
  done: ({model, before}) => {
    const {verify} = model
    if (verify?.state === 'done' && verify !== before.verify) {
      const checks = checksOf(verify)
      const failed = checks.filter(c => c.result === 'fail').length
      const passed = checks.filter(c => c.result === 'pass').length
      if (passed + failed === 0) return undefined
      const verdict = failed > 0 ? `${failed} checks failed, and ${passed} passed` : `${passed} checks passed`
      return `${verdict}. The checks compare each disk with the node's term, vote, log and acknowledged writes. Select a check with the arrow keys and press Enter for its evidence.`
    }
    const {line, state, result} = model.command
    return state !== 'running' && /^chronik verify\b/.test(line) && model.focus === 'output'
      ? `The result is: ${result}. The checks and their evidence are listed above it.`
      : undefined
  },
}

export const TASKS: readonly Task[] = [
  findLeader,
  write,
  killLeader,
  readVote,
  bringBack,
  cutOff,
  heal,
  loseMajority,
  cutPower,
  startAll,
  readVerdict,
]
