// Checks the term and vote of the crashed node, before its peers can tell it the term again.
import type {NodeId} from '../../../../base/ids.ts'
import {describeForgotten, type HardState} from '../../../../checks/terms.ts'
import {clusterReader} from '../../../../engines/find-reader.ts'
import {contractOf} from '../../../../engines/index.ts'
import {permissionsAfter} from './crash-faults.ts'
import {type Session, Violated} from './session.ts'

const LONE_RESPONSE_MS = 1_500

export async function checkTerm(session: Session): Promise<void> {
  const {terms, origin} = session.timeline
  const binding = origin && terms.latestOf(origin.node)
  const {rules} = contractOf(session.cluster.lab.snapshot())
  // A broker with an ISR becomes ready only when the controllers have a quorum.
  if (!binding || rules.acksFromIsr) return
  const {node} = binding
  // The screen reads the disks of the other scripts.
  const stored = origin.timeline.event && (await storedState(session, node))
  const state = (await reportedAlone(session, node)) ?? stored
  const permissions = permissionsAfter(session.timeline, session.options.about)
  const forgotten = state && describeForgotten(binding, state, permissions)
  if (forgotten && !permissions.mayForgetVote(node, binding.atMs))
    throw new Violated('forgotten-vote', forgotten, {nodes: [node]})
}

async function reportedAlone(session: Session, node: NodeId): Promise<HardState | undefined> {
  const {cluster, options} = session
  // Some programs respond only with a quorum. While no lone node has responded, the gap between two attempts doubles.
  const recoveries = ++options.learned.recoveriesWithoutTerm
  if (recoveries > 0 && !Number.isInteger(Math.log2(recoveries))) return undefined
  await session.start([node])
  const state = await cluster.lab.seen(seen => seen.of(node), {withinMs: LONE_RESPONSE_MS})
  if (state) options.learned.recoveriesWithoutTerm = -Infinity
  return state
}

async function storedState({cluster}: Session, node: NodeId): Promise<HardState | undefined> {
  const read = await clusterReader(cluster.lab.snapshot())
  const [{dataDir}] = cluster.nodes.filter(({id}) => id === node)
  try {
    const stored = read?.logsOfNode(dataDir, read.metadataGroup).at(0)?.hardState
    return stored && {term: stored.term, vote: stored.voteId === undefined ? stored.vote : undefined}
  } catch {
    // Whether the program can use a disk that its reader cannot decode shows at its start.
    return undefined
  }
}
