import {basename} from 'node:path'
import {formatCount} from '../../../base/units.ts'
import {readSettled} from '../../../inspect/reread.ts'
import type {SidecarCheck} from '../../../inspect/sidecar.ts'
import {type Phantoms, type SegmentCheck, type SnapshotCheck, verifyGroup} from '../../../inspect/verify.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {sanitise} from '../../render/sanitise.ts'
import {reloadGroup, versionOf, type WalSource} from '../sources.ts'
import {notALog} from '../targets.ts'
import {snapshotJson} from './snapshots.ts'

/** `open`: the end of a file that is being written just now · `UNREADABLE`: the system does not give its bytes. */
export type CheckWord = SegmentCheck['word'] | 'open' | 'UNREADABLE'

export interface Checked extends Omit<SegmentCheck, 'word'> {
  source: WalSource
  word: CheckWord
}

export interface CheckedSnapshot extends SnapshotCheck {
  source: WalSource
}

export interface CheckedSidecar extends SidecarCheck {
  source: WalSource
}

export interface CheckedGroups {
  segments: Checked[]
  snapshots: CheckedSnapshot[]
  sidecars: CheckedSidecar[]
}

const PHANTOMS_SHOWN = 40

/** Verifies every file of the sources. Throws if a file that the user named is not a log. */
export async function checkSources(sources: readonly WalSource[]): Promise<CheckedGroups> {
  const groups = await readSettled<WalSource, CheckedGroups>(sources, {
    read(source, previous) {
      const checks = check(reloadGroup(source))
      for (const segment of checks.segments) {
        if (segment.word === 'NOT A LOG') throw notALog(segment.path)
        const before = previous?.segments.find(c => c.path === segment.path)
        if (segment.word === 'TORN' && before && before.bytes !== segment.bytes) segment.word = 'open'
      }
      return checks
    },
    isSuspect: ({segments, snapshots, sidecars}) =>
      [...segments, ...snapshots, ...sidecars].some(c => ['TORN', 'CORRUPT', 'UNREADABLE'].includes(c.word)),
    version: versionOf,
  })
  return {
    segments: groups.flatMap(group => group.segments),
    snapshots: groups.flatMap(group => group.snapshots),
    sidecars: groups.flatMap(group => group.sidecars),
  }
}

function check(source: WalSource): CheckedGroups {
  try {
    const {segments, sidecars, snapshots} = verifyGroup(nodeFiles, source.place, source.single)
    return {
      segments: segments.map(c => ({...c, source})),
      snapshots: snapshots.map(c => ({...c, source})),
      sidecars: sidecars.map(c => ({...c, source})),
    }
  } catch (error) {
    const why = (error as Error).message
    const path = source.place.segments[0]?.path ?? source.place.dir
    const faulty = [{at: 0, bytes: 0, why, torn: false}]
    const nothing = {records: 0, batches: 0, entries: 0, sealed: false}
    return {segments: [{source, path, bytes: 0, word: 'UNREADABLE', ...nothing, faulty}], snapshots: [], sidecars: []}
  }
}

const state = (s: Phantoms['really']['hardState']): string =>
  s ? `term ${s.term} vote ${s.vote} commit ${s.commit}` : 'no HardState'

/** What is wrong with a segment, a line a place; for a sound one nothing. */
export function faultLines({faulty, path, phantoms}: Checked): string[] {
  const file = sanitise(basename(path))
  const lines = faulty.map(
    ({at, bytes, torn, why}) =>
      `${file}@${at}  ${formatCount(bytes)} bytes${torn && !why.startsWith('torn') ? ', torn' : ''}: ${sanitise(why)}`,
  )
  if (!phantoms) return lines
  const {at, guessed, really, records} = phantoms
  const shown = at.slice(0, PHANTOMS_SHOWN).join(' ')
  lines.push(
    `${formatCount(records)} HardState${records === 1 ? ' also reads' : 's also read'} as entries: ${file}@${shown}${records > PHANTOMS_SHOWN ? ' …' : ''}`,
    `  a reader that tries Entry first recovers ${formatCount(guessed.entries)} "entries", ${state(guessed.hardState)}`,
    `  actual content: ${formatCount(really.entries)} entries, ${state(really.hardState)} (identified by base offset)`,
  )
  return lines
}

/** One segment for programs; docs/commands-json.md. */
export function checkJson({source, ...c}: Checked): Record<string, unknown> {
  return {
    ...(source.node === undefined ? {} : {node: source.node}),
    group: source.place.group,
    file: c.path,
    bytes: c.bytes,
    verdict: c.word,
    records: c.records,
    batches: c.batches,
    entries: c.entries,
    firstIndex: c.firstIndex ?? null,
    lastIndex: c.lastIndex ?? null,
    firstTerm: c.firstTerm ?? null,
    lastTerm: c.lastTerm ?? null,
    sealed: c.sealed,
    faulty: c.faulty,
    ...(c.phantoms ? {ambiguous: c.phantoms} : {}),
  }
}

/** One snapshot file of a group for programs. */
export function snapshotCheckJson({source, word, ...seen}: CheckedSnapshot): Record<string, unknown> {
  const {node, place} = source
  return {...(node === undefined ? {} : {node}), group: place.group, ...snapshotJson(seen), verdict: word}
}

/** One sidecar of a group for programs. */
export function sidecarCheckJson({source, word, path, ...seen}: CheckedSidecar): Record<string, unknown> {
  const {node, place} = source
  return {
    ...(node === undefined ? {} : {node}),
    group: place.group,
    file: path,
    kind: 'sidecar',
    verdict: word,
    ...seen,
  }
}
