// `npm run bench -- recall`: which of etcd's published bugs `verify all --for` finds in three old releases.
// A finding counts for one bug, by its symptom and its needs. --seconds N: the time for each release (600).
// --keep DIR: the folder for the runs. A release that is not installed is skipped.
import {existsSync, readFileSync} from 'node:fs'
import {join, resolve} from 'node:path'
import {execa} from 'execa'
import {ROWS, rowOf} from './etcd-rows.mjs'
import {inScratch, root, row} from './measure.mjs'

const PATCHES = [2, 5, 17]

export default async function recall({seconds = 600, keep: [keep] = []} = {}) {
  const releasesOf = new Map(ROWS.map(one => [one, []]))
  for (const patch of PATCHES) {
    const release = `3.5.${patch}`
    const {summary, rows, error} = await inScratch(dir => verifyAll(patch, seconds, dir, resolve(keep ?? dir, release)))
    if (!summary) {
      row(`etcd ${release}`, `skipped: ${error}`)
      continue
    }
    const {explored, failures = []} = summary
    for (const one of new Set(rows)) releasesOf.get(one).push(release)
    const runs = explored.passed + explored.failed + explored.unknown
    row(`etcd ${release}`, `${runs} runs of explore; ${failures.length} findings, ${rows.length} of them in the list`)
  }
  for (const [{id, text}, releases] of releasesOf) row(`  ${id} ${text}`, releases.join(' ') || 'not found')
  const found = [...releasesOf.values()].filter(releases => releases.length > 0).length
  row('bugs found', `${found} of ${ROWS.length}`, '12')
}

async function verifyAll(patch, seconds, stateDir, out) {
  const words = ['verify', 'all', '--engine', `etcd@3.5.${patch}`, '--for', `${seconds}s`, '--out', out]
  const options = {cwd: stateDir, env: {XDG_STATE_HOME: stateDir}, reject: false}
  const {stderr} = await execa(process.execPath, [join(root, 'bin/run.js'), ...words], options)
  const file = join(out, 'report.json')
  const summary = existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : undefined
  if (!summary?.explored) return {error: stderr.trim().split('\n').at(-1)}
  return {summary, rows: (summary.failures ?? []).flatMap(failure => rowOf(failure, patch) ?? [])}
}
