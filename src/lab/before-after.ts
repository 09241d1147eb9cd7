import {unmetNeed} from '../base/contracts/capabilities.ts'
import type {NodeId} from '../base/ids.ts'
import {hardStateRecovered, type Pair, pairCopies, recoveryMatch} from '../checks/definitions/recovered.ts'
import {type About, type DiskReading, type Evidence, type GroupReading, metadataGroupOf} from '../checks/evidence.ts'
import type {Verdict} from '../checks/verdict.ts'
import {RESTARTS_HOLD} from './implied-checks.ts'
import type {BeforeAfter} from './results.ts'

/**
 * One row for each node whose disk was copied while it was down. It shows the metadata group at the last such restart,
 * or the first log that has made a check of the node's recovery fail. There are none if that check does not apply.
 * A row says that the two match or differ only if a check has said so.
 */
export function beforeAndAfter(evidence: Evidence, about: About, verdicts: readonly Verdict[]): BeforeAfter[] {
  // The disks of an attached cluster are shown even without the nodes' logs.
  if (unmetNeed(about.lacks, hardStateRecovered.needs) && !about.lacking) return []
  const all = {...evidence, about}
  const {pairs} = pairCopies(all)
  const metadata = metadataGroupOf(about)
  const ofRestarts = verdicts.filter(v => RESTARTS_HOLD.some(name => name === v.check))
  const failures = ofRestarts.filter(v => v.result === 'fail')
  const isChecked = ofRestarts.some(v => v.result === 'pass' || v.result === 'fail')
  const rowOfPair = (pair: Pair, hasFailed = false): BeforeAfter => {
    const {term, vote, commit} = pair.report ?? {}
    const after = term === undefined ? undefined : {term, vote, commit}
    const match = isChecked ? recoveryMatch(pair, all) : undefined
    return {
      ...rowOf(pair.disk, pair.onDisk),
      after,
      match: hasFailed || match?.result !== 'differs' ? match : undefined,
    }
  }
  return about.nodes.flatMap((node: NodeId) => {
    const own = pairs.filter(pair => pair.disk.node === node)
    const hasFailed = failures.some(v => v.nodes.includes(node))
    const failed = hasFailed ? own.find(pair => recoveryMatch(pair, all)?.result === 'differs') : undefined
    if (failed) return rowOfPair(failed, true)
    const disk = evidence.disks.findLast(d => d.node === node && d.after !== '')
    if (!disk) return []
    const pair = own.find(p => p.disk.dir === disk.dir && p.onDisk.group === metadata)
    return pair ? rowOfPair(pair) : rowOf(disk, disk.groups.find(g => g.group === metadata) ?? {group: metadata})
  })
}

function rowOf({node, dir}: DiskReading, {group, hardState}: Pick<GroupReading, 'group' | 'hardState'>): BeforeAfter {
  if (!hardState) return {node, group}
  const {term, vote, voteId, commit, file, at, bytes} = hardState
  return {node, group, before: {term, vote, voteId, commit, file: `${dir}/${file}`, at, bytes}}
}
