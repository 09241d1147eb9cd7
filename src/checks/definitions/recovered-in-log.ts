import type {LoggedState, LogLine} from '../../base/contracts/node-state.ts'
import type {NodeId} from '../../base/ids.ts'
import {count} from '../../base/plural.ts'
import type {Cite, DiskReading, GroupReading, Place} from '../evidence.ts'
import {labelled, type VerdictLine} from '../verdict.ts'
import {hardStateWords, nodeWords, placeCite, placeWords, seeCommand} from '../words.ts'

/** A node whose logged recovery contradicts its disk. */
export interface WrongRecovery {
  disk: DiskReading
  onDisk: GroupReading
  log: LoggedState
}

/** The widest text of a line that fits into 80 columns. */
const WIDE = 68

function logPlace(log: LoggedState, line: LogLine): Place {
  return {file: log.file, at: line.at, bytes: line.bytes}
}

function logCite(node: NodeId, log: LoggedState, line: LogLine, note: string): Cite {
  return {kind: 'place', node, file: log.file, at: line.at, bytes: line.bytes, note: `source: log, ${note}`}
}

/** Did the node recover the HardState that remains when every record that could be an entry is read as one? */
function tookPhantoms({onDisk, log}: WrongRecovery): boolean {
  const {guessed} = onDisk
  const reported = log.hardState
  if (!guessed || guessed.phantomCount === 0 || !reported) return false
  const {term, vote, commit} = guessed.hardState ?? {term: 0, vote: 0, commit: 0}
  return reported.term === term && reported.vote === vote && reported.commit === commit
}

/** The disk's and the log's values for each node, and the conclusion. */
export function hardStateLines(all: readonly WrongRecovery[]): VerdictLine[] {
  const lines: VerdictLine[] = []
  for (const {disk, onDisk, log} of all) {
    const at = onDisk.hardState
    const words = at ? hardStateWords(at) : 'no HardState'
    lines.push(
      {
        label: `n${disk.node}`,
        text: `disk  ${words.padEnd(26)}  ${at ? `${placeWords(at)}, ${at.bytes} bytes${onDisk.guessed ? ', crc ok' : ''}` : ''}`.trimEnd(),
      },
      {label: '', text: `node  ${said(log).padEnd(26)}  ${log.hardState ? placeOf(log, log.hardState) : ''}`.trimEnd()},
    )
  }
  const cause = hardStateCause(all)
  if (cause) lines.push(...wrapped('cause', cause))
  const again = votesAgain(all)
  if (again) lines.push(...wrapped('so', again))
  const shown = all.find(wentBack) ?? all.find(p => p.onDisk.hardState)
  if (shown?.onDisk.hardState) lines.push({label: 'see', text: seeCommand(shown.disk.dir, shown.onDisk.hardState)})
  return lines
}

export const FOUND_NO_HARD_STATE = 'the node started as if no HardState had ever been written'

function foundNone(wrong: WrongRecovery): boolean {
  return wentBack(wrong) && wrong.log.hardState?.term === 0
}

function wentBack({onDisk, log}: WrongRecovery): boolean {
  return onDisk.hardState !== undefined && (log.hardState?.term ?? onDisk.hardState.term) < onDisk.hardState.term
}

/** The reason in one sentence, if the bytes explain what was recovered. */
export function hardStateCause(all: readonly WrongRecovery[]): string | undefined {
  const phantom = all.find(tookPhantoms)
  if (phantom) return phantomCause(phantom)
  return all.some(foundNone) ? FOUND_NO_HARD_STATE : undefined
}

function phantomCause({onDisk}: WrongRecovery): string {
  const last = onDisk.guessed?.hardState
  return last
    ? `a HardState with a commit index also decodes as an Entry and was mistaken for one; the last unambiguous HardState is ${placeWords(last)}, ${hardStateWords(last)}`
    : 'every HardState also decodes as an Entry and was mistaken for one'
}

/** A node that goes back to an earlier term can vote a second time there. */
function votesAgain(all: readonly WrongRecovery[]): string | undefined {
  const back = all.flatMap(({disk, onDisk, log}) => {
    const {term, vote} = log.hardState ?? {term: Number.POSITIVE_INFINITY}
    const voted = onDisk.votes
      .filter(v => v.vote !== 0 && (v.term > term || (v.term === term && vote !== undefined && vote !== v.vote)))
      .map(v => v.term)
    return voted.length > 0 ? [{node: disk.node, from: Math.min(...voted), to: Math.max(...voted)}] : []
  })
  if (back.length === 0) return undefined
  const from = Math.min(...back.map(b => b.from))
  const to = Math.max(...back.map(b => b.to))
  const terms = from === to ? `term ${from}` : `terms ${from} to ${to}`
  return `${nodeWords(back.map(b => b.node))} can vote a second time in ${terms}: the earlier votes were lost`
}

export function entriesLines(all: readonly WrongRecovery[]): VerdictLine[] {
  const lines: VerdictLine[] = []
  for (const p of all) {
    const {disk, onDisk, log} = p
    const reported = log.entries
    const words = reported ? describeLogged(reported) : ''
    lines.push({
      label: `n${disk.node}`,
      text: `disk  ${entriesWords(onDisk).padEnd(18)}  node  ${words.padEnd(18)}  ${reported ? placeOf(log, reported) : ''}`,
    })
    lines.push(...wrapped('', entriesCause(p) ?? ''), ...phantomLines(onDisk))
  }
  const shown = all.find(p => p.onDisk.guessed?.phantoms.length)
  const phantom = shown?.onDisk.guessed?.phantoms.at(-1)
  if (shown && phantom) lines.push({label: 'see', text: seeCommand(shown.disk.dir, phantom)})
  return lines
}

/** How the bytes explain the difference; undefined when they do not. */
export function entriesCause({onDisk, log}: WrongRecovery): string | undefined {
  const reported = log.entries
  const {guessed} = onDisk
  if (!reported) return undefined
  const {entries = onDisk.entries, lastIndex} = reported
  if (guessed && guessed.phantomCount > 0 && entries === guessed.entries)
    return `${count(guessed.phantomCount, 'HardState reads', 'HardStates read')} as entries too: ${onDisk.entries} + ${guessed.phantomCount} = ${entries}`
  const cut = log.cuts?.[0]
  if (cut && lastIndex < onDisk.lastIndex)
    return `it found corruption at ${cut.place} and truncated its log there (${placeOf(log, cut)}): ${lastIndex + 1} to ${onDisk.lastIndex} must be fetched from the leader again`
  if (entries > onDisk.entries) return `${entries - onDisk.entries} of them are not on disk`
  if (lastIndex < onDisk.lastIndex)
    return `entries ${lastIndex + 1} to ${onDisk.lastIndex} are valid on disk but were dropped`
  return entries < onDisk.entries ? `${onDisk.entries - entries} entries on disk were dropped` : undefined
}

/** Every HardState that was misread as an entry, with its place, and what the last of them was read as. */
function phantomLines({guessed}: GroupReading): VerdictLine[] {
  if (!guessed || guessed.phantoms.length === 0) return []
  const {phantoms, phantomCount} = guessed
  const more = phantomCount > phantoms.length ? ` and ${phantomCount - phantoms.length} more` : ''
  const first = phantoms[0]
  const places = `in ${placeWords(first)} ${phantoms
    .slice(1)
    .map(p => p.at)
    .join(' ')}${more}`
  const last = phantoms[phantoms.length - 1]
  return [...wrapped('', places, 4), {label: '', text: `@${last.at} ${hardStateWords(last)} = ${last.reads}`}]
}

export function phantomCites({disk, onDisk}: WrongRecovery): Cite[] {
  return (onDisk.guessed?.phantoms ?? []).map(p =>
    placeCite(disk.node, disk.dir, p, `${hardStateWords(p)} reads as ${p.reads} too`),
  )
}

export function logCites({disk, log}: WrongRecovery): Cite[] {
  const {hardState, entries} = log
  return [
    ...(entries ? [logCite(disk.node, log, entries, `recovered ${describeLogged(entries)}`)] : []),
    ...(hardState ? [logCite(disk.node, log, hardState, `recovered ${hardStateWords(hardState)}`)] : []),
  ]
}

function describeLogged({entries, firstIndex, lastIndex}: NonNullable<LoggedState['entries']>): string {
  if (entries === undefined) return `up to ${lastIndex}`
  return `${count(entries, 'entry', 'entries')}${firstIndex === undefined ? '' : ` (${firstIndex}-${lastIndex})`}`
}

function said(log: LoggedState): string {
  return log.hardState ? hardStateWords(log.hardState) : 'not logged'
}

function entriesWords(g: GroupReading): string {
  return `${count(g.entries, 'entry', 'entries')} (${g.firstIndex}-${g.lastIndex})`
}

function placeOf(log: LoggedState, line: LogLine): string {
  return placeWords(logPlace(log, line))
}

/** Wraps a text into at most `most` lines. */
function wrapped(label: string, text: string, most = 4): VerdictLine[] {
  const lines: string[] = []
  for (const word of text.split(' ')) {
    const last = lines[lines.length - 1]
    if (last !== undefined && last.length + 1 + word.length <= WIDE) lines[lines.length - 1] = `${last} ${word}`
    else if (word !== '') lines.push(word)
  }
  const kept = lines.slice(0, most)
  if (lines.length > most) kept[most - 1] = `${kept[most - 1]} …`
  return labelled(label, kept)
}
