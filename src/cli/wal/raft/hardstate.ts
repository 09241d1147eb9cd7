import {basename} from 'node:path'
import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {FileWindow} from '../../../inspect/file-window.ts'
import {readGroup} from '../../../inspect/group.ts'
import type {GroupReading} from '../../../inspect/reading.ts'
import {readSettled} from '../../../inspect/reread.ts'
import {walk} from '../../../inspect/walk.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {hardStateWords} from '../../../judge/words.ts'
import {Printer} from '../../render/printer.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import type {HardStateOptions, Inspection, LiveState} from '../inspector.ts'
import {reloadGroup, versionOf, type WalSource, walSources} from '../sources.ts'
import {checkSources} from './checks.ts'
import {labelOf} from './label.ts'

type Comparison = 'same' | 'ahead' | 'DIFFERS' | 'damaged' | 'unknown' | '-'

interface Row {
  label: string
  source: WalSource
  reading: GroupReading
  /** Of a file that was named by itself only what its own bytes show. */
  damage: ReadonlyArray<{file: string; at: number; why: string}>
  live?: LiveState
  word: Comparison
}

const isFailure = ({word}: Row): boolean => word === 'DIFFERS' || word === 'damaged'

export async function hardState(inspection: Inspection, options: HardStateOptions): Promise<ExitCode> {
  const sources = walSources(inspection.targets, inspection)
  if (options.history) return history(inspection, sources)
  const rows = await readSettled<WalSource, Row>(sources, {
    read: source => readRow(source, options),
    isSuspect: isFailure,
    // A node's memory can change while its files do not.
    version: source => (source.node === undefined ? versionOf(source) : undefined),
  })
  if (inspection.asJson) for (const row of rows) inspection.json(asJson(row))
  else inspection.out(table(rows))
  if (rows.some(isFailure)) return EXIT.failed
  return rows.some(row => row.word === 'unknown') ? EXIT.unknown : EXIT.ok
}

async function readRow(source: WalSource, {liveState}: HardStateOptions): Promise<Row> {
  const reading = readGroup(nodeFiles, reloadGroup(source).place).reading
  const live = source.node !== undefined ? await liveState(source.node, source.place.group) : undefined
  const label = labelOf(source)
  if (!source.single) {
    const {damage} = reading
    return {label, source, reading, damage, live, word: damage.length > 0 ? 'damaged' : compared(reading, live)}
  }
  const [{faulty, path, word}] = (await checkSources([source])).segments
  const damage = faulty.filter(f => !f.torn).map(({at, why}) => ({file: path, at, why}))
  return {
    label,
    source,
    reading,
    damage,
    word: damage.length > 0 ? 'damaged' : word === 'UNKNOWN' ? 'unknown' : '-',
  }
}

async function history(inspection: Inspection, sources: WalSource[]): Promise<ExitCode> {
  const printer = new Printer()
  if (!inspection.asJson) await printer.line('NODE  TERM  VOTE  COMMIT  WHERE')
  for (const {node, place} of sources)
    for (const {path, bytes} of place.segments)
      for (const seen of walk(new FileWindow(nodeFiles, path, bytes))) {
        if (seen.seen !== 'record' || seen.said.kind !== 'HardState') continue
        const {term, vote, commit} = seen.said
        const at = {file: path, at: seen.at}
        const cells = [term, vote, commit].map((n, i) => String(n).padStart([4, 4, 6][i]))
        const label = (node === undefined ? '-' : `n${node}`).padEnd(4)
        await printer.line(
          inspection.asJson
            ? JSON.stringify({...(node === undefined ? {} : {node}), group: place.group, term, vote, commit, ...at})
            : `${label}  ${cells.join('  ')}  ${sanitise(basename(path))}@${seen.at}`,
        )
      }
  await printer.flush()
  return EXIT.ok
}

/** same · ahead (the live commit is above the disk's: it is written with the next batch) · DIFFERS. */
function compared({hardState}: GroupReading, live: LiveState | undefined): Comparison {
  if (!live) return '-'
  const disk = hardState ?? {term: 0, vote: 0, commit: 0}
  // Kafka's quorum-state holds no commit.
  const commit = disk.commit ?? live.commit
  if (disk.term !== live.term || disk.vote !== (live.vote ?? disk.vote) || live.commit < commit) return 'DIFFERS'
  return live.commit === commit ? 'same' : 'ahead'
}

function table(rows: readonly Row[]): string {
  return columns([
    ['NODE', 'ON DISK', 'WHERE', 'LIVE', ''],
    ...rows.map(({damage, label, reading, live, word}) => {
      const {hardState} = reading
      const first = damage[0]
      return [
        label,
        hardState ? hardStateWords(hardState) : 'none',
        hardState ? `${sanitise(basename(hardState.file))}@${hardState.at}` : '-',
        live ? hardStateWords(live) : '-',
        word === 'ahead'
          ? 'ahead (normal: commit is written lazily)'
          : word === 'damaged' && first
            ? `DAMAGED ${sanitise(basename(first.file))}@${first.at}: ${sanitise(first.why)}`
            : word === 'unknown'
              ? 'the segment was just created: inspect its directory instead'
              : word === '-'
                ? ''
                : word,
      ]
    }),
  ])
}

function asJson({damage, source, reading, live, word}: Row): Record<string, unknown> {
  const {group, hardState} = reading
  const disk = hardState && {
    term: hardState.term,
    vote: hardState.vote,
    commit: hardState.commit,
    file: hardState.file,
    at: hardState.at,
  }
  return {
    ...(source.node === undefined ? {} : {node: source.node}),
    group,
    disk: disk ?? null,
    live: live ?? null,
    verdict: word === '-' ? null : word,
    ...(damage.length > 0 ? {damage: damage.map(({file, at, why}) => ({file, at, why}))} : {}),
  }
}
