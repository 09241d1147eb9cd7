import type {Index} from '../../../base/ids.ts'
import type {BadCopies} from '../bad-copies.ts'
import {type GroupIdentity, identityOf, nameOf} from '../group-identity.ts'
import type {Machine} from '../machine.ts'
import {majority} from './configurations.ts'
import type {GroupTruth} from './truth.ts'
import type {WalMirror} from './wal-mirror.ts'

/** How many events there are between two full checks. */
export const FULL_EVERY = 1_000

export interface FullPassHost {
  machines: readonly Machine[]
  mirrors: ReadonlyMap<number, WalMirror>
  truths: ReadonlyMap<GroupIdentity, GroupTruth>
  bad: BadCopies
  /** The deletion of its topic is committed, so none of its data has to be kept. */
  isDeleted(group: GroupIdentity): boolean
  fail(check: string, text: string): void
}

/**
 * Checks all groups on all nodes, even on those that are down. The check after each event only covers the group that
 * was touched, and assumes that the others have not changed.
 */
export function fullPass(host: FullPassHost): void {
  for (const machine of host.machines) if (!host.bad.isWiped(machine)) states(host, machine)
  for (const [group, truth] of host.truths) {
    const short = host.isDeleted(group) ? undefined : notHeld(host, group, truth, 1)
    if (short) host.fail('acknowledged-on-quorum', short)
    matching(host, group)
  }
}

/**
 * The state of each replica must be the one that others had at the same applied index, and nothing may go back before
 * what is synced.
 */
function states(host: FullPassHost, machine: Machine): void {
  const {mirrors, truths} = host
  const {incarnation} = machine
  for (const group of incarnation?.view?.groups() ?? []) {
    const is = identityOf(group)
    const mirror = mirrors.get(machine.id)?.groups.get(is)
    if (mirror && group.raft.term < mirror.hardState.term)
      host.fail(
        'term-monotonic',
        `${incarnation?.name} ${group.name} is in term ${group.raft.term}; the synced term is ${mirror.hardState.term}`,
      )
    const known = truths.get(is)?.states.get(group.applied)
    const hash = group.machine.stateHash()
    if (group.applied > 0 && known && known.hash !== hash)
      host.fail(
        'same-state',
        `${incarnation?.name} and ${known.by} have different states of ${group.name} at applied index ${group.applied}`,
      )
  }
}

/**
 * Committed entries must be synced on a majority of disks, whether or not the nodes are up. Describes the first entry
 * from `from` on that is not.
 */
export function notHeld(
  {mirrors, bad}: Pick<FullPassHost, 'mirrors' | 'bad'>,
  group: GroupIdentity,
  {committed, configurations}: GroupTruth,
  from: Index,
): string | undefined {
  const {newest} = configurations
  if (!newest) return undefined
  // Until an entry is known to be on the new voters, the old ones have it.
  const voters = newest.votersOutgoing.length > 0 ? newest.votersOutgoing : newest.voters
  const quorum = majority(voters)
  // Copies that were lost or damaged later are allowed for.
  const kept = voters.filter(id => !bad.isDamaged(id, nameOf(group)))
  const logs = kept.map(id => mirrors.get(id)?.groups.get(group)?.synced)
  const lost = voters.length - kept.length
  for (let at = from; at < committed.length; at++) {
    const term = committed[at]
    if (term === undefined) continue
    let holders = 0
    for (const log of logs) if (log && (at <= log.base || log.term(at) === term)) holders++
    if (holders + lost < quorum)
      return `entry ${at} of ${group}, term ${term}, was committed; it is synced on ${holders} of ${voters.length} nodes now`
  }
  return undefined
}

/** Two logs with the same entry must have the same entries before it. */
function matching(host: FullPassHost, group: GroupIdentity): void {
  const logs = [...host.mirrors].flatMap(([id, mirror]) => {
    const log = mirror.groups.get(group)
    return log ? [{id, log: log.written}] : []
  })
  for (const [i, a] of logs.entries())
    for (const b of logs.slice(i + 1)) {
      let same = false
      for (let at = Math.min(a.log.last, b.log.last); at > Math.max(a.log.base, b.log.base); at--) {
        const equal = a.log.term(at) === b.log.term(at)
        if (same && !equal) {
          host.fail(
            'logs-match',
            `n${a.id} and n${b.id} have the same entry of ${group} at ${at + 1}, but different entries at ${at}`,
          )
          return
        }
        same = equal
      }
    }
}
