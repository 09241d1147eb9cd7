import {basename} from 'node:path'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {formatCount} from '../../../base/units.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import {exitOfVerdicts} from '../exit-codes.ts'
import type {Inspection} from '../inspector.ts'
import {walSources} from '../sources.ts'
import {span, tally} from '../text.ts'
import {
  type Checked,
  type CheckedSidecar,
  type CheckedSnapshot,
  type CheckWord,
  checkJson,
  checkSources,
  faultLines,
  sidecarCheckJson,
  snapshotCheckJson,
} from './checks.ts'
import {labelOf} from './label.ts'

type Word = CheckWord | CheckedSnapshot['word'] | CheckedSidecar['word']

const WORDS: readonly Word[] = ['OK', 'open', 'TORN', 'AMBIGUOUS', 'LEFT OVER', 'CORRUPT', 'UNREADABLE', 'UNKNOWN']

const NO_COUNTS = ['-', '-', '-']

export async function verify(inspection: Inspection, strict: boolean): Promise<ExitCode> {
  const {
    segments: checked,
    sidecars,
    snapshots,
  } = await checkSources(walSources(inspection.targets, {...inspection, allGroups: true}))
  const print = (c: Pick<Checked, 'source' | 'path' | 'bytes'> & {word: Word; why?: string}, what: string): void => {
    const file = sanitise(basename(c.path))
    inspection.out(
      `${c.word.padEnd(9)}  ${labelOf(c.source)}  ${sanitise(c.source.place.group)}  ${file}  ${formatCount(c.bytes)} bytes${what}`,
    )
    if (c.why !== undefined) inspection.out(`           ${file}@0  ${sanitise(c.why)}`)
  }
  for (const c of checked)
    if (inspection.asJson) inspection.json(checkJson(c))
    else {
      print(c, `, ${formatCount(c.records)} record${c.records === 1 ? '' : 's'}`)
      for (const line of faultLines(c)) inspection.out(`           ${line}`)
    }
  for (const c of sidecars)
    if (inspection.asJson) inspection.json(sidecarCheckJson(c))
    else print(c, c.firstIndex === undefined ? '' : `, the sidecar of entries ${c.firstIndex} to ${c.lastIndex}`)
  for (const c of snapshots)
    if (inspection.asJson) inspection.json(snapshotCheckJson(c))
    else print(c, c.index === undefined ? '' : `, a snapshot of index ${c.index} term ${c.term}`)
  if (!inspection.asJson) {
    const more = [
      ...(sidecars.length === 0 ? [] : [`; ${counted('sidecar', sidecars)}`]),
      ...(snapshots.length === 0 ? [] : [`; ${counted('snapshot', snapshots)}`]),
    ].join('')
    inspection.out(counted('segment', checked) + more)
  }
  return exitOfVerdicts(
    [...checked, ...sidecars, ...snapshots].map(c => c.word),
    strict,
  )
}

function counted(what: string, all: ReadonlyArray<{word: Word}>): string {
  return tally(
    what,
    all.map(c => c.word),
    WORDS,
  )
}

export async function ls(inspection: Inspection): Promise<ExitCode> {
  const {segments, sidecars, snapshots} = await checkSources(
    walSources(inspection.targets, {...inspection, allGroups: true}),
  )
  if (inspection.asJson) {
    for (const c of segments) inspection.json(checkJson(c))
    for (const c of sidecars) inspection.json(sidecarCheckJson(c))
    for (const c of snapshots) inspection.json(snapshotCheckJson(c))
    return EXIT.ok
  }
  const rows = [
    ['NODE', 'GROUP', 'SEGMENT', 'BYTES', 'BATCHES', 'RECORDS', 'ENTRIES', 'INDEX', 'TERM', 'VERDICT'],
    ...segments.map(c => row(c, [c.batches, c.records, c.entries].map(formatCount), c.sealed ? ', sealed' : '')),
    ...sidecars.map(c => row(c, NO_COUNTS, ', sidecar')),
    ...snapshots.map(c =>
      row(
        {...c, firstIndex: c.index, lastIndex: c.index, firstTerm: c.term, lastTerm: c.term},
        NO_COUNTS,
        ', snapshot',
      ),
    ),
  ]
  inspection.out(columns(rows, new Set([3, 4, 5, 6])))
  return EXIT.ok
}

function row(
  c: Pick<CheckedSidecar, 'source' | 'path' | 'bytes' | 'firstIndex' | 'lastIndex' | 'firstTerm' | 'lastTerm'> & {
    word: string
  },
  counts: readonly string[],
  kind: string,
): string[] {
  return [
    labelOf(c.source),
    sanitise(c.source.place.group),
    sanitise(basename(c.path)),
    formatCount(c.bytes),
    ...counts,
    span(c.firstIndex, c.lastIndex),
    span(c.firstTerm, c.lastTerm),
    c.word + kind,
  ]
}
