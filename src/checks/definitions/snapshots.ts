import {distinct} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import {fail, notApplicable, pass} from '../verdict.ts'
import {placeOf} from './disk.ts'

/** A snapshot file that a marker may name. */
const SNAPSHOT_FILE = /(^|\/)snapshot_\d+_\d+\.snap$/

/**
 * When two disks have a snapshot of the same group at the same index, the hashes of their states must be equal,
 * because both come from applying the same entries.
 */
export const snapshotsValid = defineCheck({
  name: 'snapshots-valid',
  title: "each log's base snapshot is intact and matches the other replicas",
  description:
    'The snapshot that a log starts from has the right CRC, index, term and hash. No replica has a different state at that index.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-entries', 'state-hash'],
  evidence: ['disks'],
  judge: ({disks}) => {
    const expected = 'the CRC, index and term match the snapshot marker; each group has one state hash per index'
    const groups = disks.flatMap(({copiedAtMs, groups, node}) => groups.map(group => ({node, atMs: copiedAtMs, group})))
    const compacted = groups.filter(({group}) => group.snapshot.index > 0)
    const found: KnownAnomaly[] = []
    for (const {atMs, group, node} of groups)
      for (const damage of group.damage) {
        if (!SNAPSHOT_FILE.test(damage.file)) continue
        const facts = {group: group.group, place: placeOf(damage), why: damage.why}
        found.push(anomaly('invalid-snapshot', {nodes: [node], atMs}, facts))
      }
    const first = new Map<string, {node: number; hash: string}>()
    for (const {atMs, group, node} of compacted) {
      const {index, stateHash} = group.snapshot
      if (stateHash === undefined) continue
      const known = first.get(`${group.group} ${index}`)
      if (!known) first.set(`${group.group} ${index}`, {node, hash: stateHash})
      else if (known.hash !== stateHash) {
        const facts = {group: group.group, index, hashes: [known.hash, stateHash]}
        found.push(anomaly('snapshots-differ', {nodes: [node, known.node], atMs}, facts))
      }
    }
    if (found.length > 0) return fail({expected, anomalies: found, nodes: distinct(found.map(({nodes}) => nodes[0]))})
    if (compacted.length === 0) return notApplicable('no log begins after a snapshot')
    return pass({
      expected,
      seen: `${count(compacted.length, 'snapshot')} of ${count(disks.length, 'disk')}`,
      occasions: compacted.length,
    })
  },
})
