import {distinct, some} from '../../base/lists.ts'
import {count} from '../../base/plural.ts'
import {anomaly, type KnownAnomaly} from '../anomalies/index.ts'
import {defineCheck} from '../check.ts'
import type {Cite, DiskReading, GroupReading} from '../evidence.ts'
import {fail, pass, unknown} from '../verdict.ts'
import {placeCite, placeWords} from '../words.ts'

interface Damaged {
  disk: DiskReading
  group: GroupReading
}

function name(file: string): string {
  return file.slice(file.lastIndexOf('/') + 1)
}

export const damageRefused = defineCheck({
  name: 'damage-refused',
  title: 'a corrupt log is rejected, not silently truncated',
  description: 'A restarted node refuses a corrupt log, and reports the same file and byte as the inspector.',
  source: 'disk contents',
  needs: ['disk-reader', 'disk-details', 'recovered-state'],
  evidence: ['disks', 'starts', 'readings'],
  judge: ({disks, starts, readings}, about) => {
    const expected =
      'after a restart, the node rejects each corrupt log and reports the file and position of the corruption'
    const damaged = disks.flatMap(disk =>
      disk.after === '' ? [] : disk.groups.filter(g => g.damage.length > 0).map((group): Damaged => ({disk, group})),
    )
    if (damaged.length === 0)
      return unknown({reason: 'not exercised', expected, seen: 'no corrupt log', because: 'no file was corrupted'})
    const wrong: Array<{of: Damaged; anomaly: KnownAnomaly}> = []
    const silent: string[] = []
    const recut: string[] = []
    for (const of of damaged) {
      const {disk, group} = of
      const start = starts.find(s => s.node === disk.node && s.previous === disk.after)
      const incarnation = start ? readings.filter(r => r.live?.incarnation === start.incarnation) : []
      const refused = incarnation.flatMap(r => r.live?.refused.find(g => g.group === group.group) ?? [])[0]
      const opened = incarnation.flatMap(r => r.live?.groups.find(g => g.group === group.group) ?? [])[0]
      const [{file, at}] = group.damage
      const cut = incarnation.flatMap(r => r.told?.cuts ?? []).find(c => c.place === placeWords(group.damage[0]))
      if (cut && about.engine.rules.cutsAndFetchesAgain) {
        recut.push(`n${disk.node} truncated its log at ${cut.place} and fetched the rest again`)
        continue
      }
      const where = `n${disk.node} ${group.group}, corrupt at ${placeWords(group.damage[0])}`
      const when = {nodes: [disk.node], atMs: start?.orderedAtMs}
      const log = {group: group.group, place: {file, at, bytes: group.damage[0].bytes}}
      if (refused && (name(refused.file) !== name(file) || refused.at !== at))
        wrong.push({
          of,
          anomaly: anomaly('refused-at-wrong-place', when, {...log, refusedAt: `${name(refused.file)}@${refused.at}`}),
        })
      else if (!refused && opened) {
        const {entries, born: isRecreated} = opened.recovery ?? {}
        wrong.push({of, anomaly: anomaly('corrupt-log-opened', when, {...log, entries, isRecreated})})
      } else if (!refused) silent.push(where)
    }
    if (wrong.length > 0)
      return fail({
        expected,
        anomalies: wrong.map(w => w.anomaly),
        because: 'entries that other nodes rely on may have been lost silently',
        cites: wrong
          .slice(0, 10)
          .map(({of: {disk, group}}): Cite => placeCite(disk.node, disk.dir, group.damage[0], group.damage[0].why)),
      })
    if (silent.length > 0)
      return unknown({
        reason: 'no evidence',
        expected,
        seen: some(silent.map(s => `${s}: the node did not report on it`)),
        because: 'the node must report how it handled the log',
      })
    return pass({
      expected,
      seen:
        recut.length > 0
          ? `${some(recut)} (expected for this engine)`
          : `${count(damaged.length, 'corrupt log')}, each rejected at the corrupt position`,
      nodes: distinct(damaged.map(d => d.disk.node)),
      occasions: damaged.length,
    })
  },
})
