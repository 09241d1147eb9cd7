// The bugs in the track record of etcd's robustness tests that were in a release, and how each shows in a finding.
// `until` is the first release of 3.5 without the bug. A row without `shows` has no known symptom in chronik.
import {existsSync, readFileSync} from 'node:fs'

const WRONG_STATE = /watch-(diverged|lost|wrong|reused|unexpected)|replicas-diverge|fails-kv|fails-generated-calls/

export const ROWS = [
  {id: '18667', text: 'a transaction reads a compacted revision', shows: /write was refused .*required revision/},
  {id: '14685', text: 'a crash during a defragmentation', until: 6, shows: WRONG_STATE, needs: /defragment/i},
  {id: '14571', text: 'permissions differ after a snapshot', until: 6, shows: WRONG_STATE, needs: /setPermission/},
  {id: '17780', text: 'the revision falls after a compaction', until: 14, shows: /watch-reused/},
  {id: '13766', text: 'an index is saved before its entry is applied', until: 3, shows: WRONG_STATE, needs: /^kill$/},
  {id: '14370', text: 'a single member loses a write', until: 5, shows: /single node.*lost|lost.*single node/},
  {id: '15220', text: 'progress overtakes events', until: 8, shows: /watch-progress-ahead/},
  {id: '15271', text: 'a watch goes back', until: 8, shows: /watch-(duplicate|reordered)/},
  {id: '18089', text: 'a deletion is dropped at a compaction', until: 16, shows: /watch-gap-at-compaction/},
  {id: '19179', text: 'a resumed compaction loses a deletion', until: 18, shows: /watch-gap-at-compaction/},
  {id: '17529', text: 'a starved stream loses events', until: 13, shows: /watch-gap(?!-at)/},
  {id: '20221', text: 'a future watch gets notifications', until: 22, shows: /watch-progress-behind/},
  {id: '20221', text: 'a future watch gets old events', until: 22, shows: /watch-early/},
  {id: '20271', text: 'a defragmentation races a snapshot', until: 23, shows: /node-crash/, needs: /defragment/i},
  {id: '20418', text: 'a stale read after a pause', until: 28, shows: /fails-kv/, needs: /pause/},
  {id: '18055', text: 'two snapshots in a short time'},
]

/** The first row that fits a failure of a summary on this patch release of 3.5. */
export function rowOf({again, needs = [], seen, title}, patch) {
  const words = `${title} ${seen} ${again} ${hasOneNode(again) ? 'single node' : ''}`
  return ROWS.find(
    row =>
      patch < (row.until ?? Number.POSITIVE_INFINITY) &&
      row.shows?.test(words) &&
      (!row.needs || needs.some(need => row.needs.test(need))),
  )
}

/** Does this command repeat a regression test of `explore` on one node? */
function hasOneNode(again) {
  const [lab] = /\S+\.ts\b/.exec(again) ?? []
  return lab !== undefined && existsSync(lab) && /\bnodes: 1,/.test(readFileSync(lab, 'utf8'))
}
