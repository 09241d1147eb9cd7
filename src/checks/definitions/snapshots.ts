import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {defineCheck} from '../check.ts'
import {fail, notApplicable, pass, type VerdictLine} from '../verdict.ts'
import {placeWords} from '../words.ts'

/** A snapshot file that a marker may name. */
const SNAPSHOT_FILE = /(^|\/)snapshot_\d+_\d+\.snap$/

/**
 * When two disks have a snapshot of the same group at the same index, the hashes of their states must be equal,
 * because both come from applying the same entries.
 */
export const snapshotsValid = defineCheck({
  name: 'snapshots-valid',
  failureMeans: 'broken invariant',
  title: "each log's base snapshot is intact and matches the other replicas",
  description:
    'The snapshot that a log starts from has the right CRC, index, term and hash. No replica has a different state at that index.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-entries', 'state-hash'],
  evidence: ['disks'],
  judge: ({disks}) => {
    const expected = 'the CRC, index and term match the snapshot marker; each group has one state hash per index'
    const groups = disks.flatMap(({dir, groups, node}) => groups.map(group => ({node, dir, group})))
    const compacted = groups.filter(({group}) => group.snapshot.index > 0)
    const found: Array<{node: number; words: string; line: VerdictLine}> = []
    for (const {group, node} of groups)
      for (const damage of group.damage) {
        if (!SNAPSHOT_FILE.test(damage.file)) continue
        const words = `n${node} ${group.group}: ${damage.why}`
        found.push({node, words, line: {label: 'disk', text: `${words}   ${placeWords(damage)}`}})
      }
    const first = new Map<string, {node: number; hash: string}>()
    for (const {group, node} of compacted) {
      const {index, stateHash, term} = group.snapshot
      if (stateHash === undefined) continue
      const known = first.get(`${group.group} ${index}`)
      if (!known) first.set(`${group.group} ${index}`, {node, hash: stateHash})
      else if (known.hash !== stateHash) {
        const words = `n${known.node} and n${node} have different states of ${group.group} at index ${index}`
        const text = `${words} (term ${term}): ${known.hash.slice(0, 12)}…, ${stateHash.slice(0, 12)}…`
        found.push({node, words, line: {label: 'disk', text}})
      }
    }
    if (found.length > 0)
      return fail({
        expected,
        seen: some(found.map(f => f.words)),
        nodes: distinct(found.map(f => f.node)),
        lines: found.slice(0, 5).map(f => f.line),
      })
    if (compacted.length === 0) return notApplicable('no log begins after a snapshot')
    return pass({expected, seen: `${count(compacted.length, 'snapshot')} of ${count(disks.length, 'disk')}`})
  },
})
