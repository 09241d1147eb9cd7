import type {Place} from '../base/contracts/disk-reading.ts'
import type {Index, NodeId, Term} from '../base/ids.ts'
import {count} from '../base/plural.ts'
import type {Cite, PushedChange} from './evidence.ts'

/** A vote of 0 is no vote, unless the engine's own id says that it is for a node 0, which Kafka can have. */
export function voteWord(vote: NodeId | undefined, voteId?: string | number): string | undefined {
  return (voteId ?? (vote === 0 ? 'none' : vote))?.toString()
}

/** `term 3 vote 1 commit 31`, without what is not known. */
export function hardStateWords(h: {term: Term; vote?: NodeId; voteId?: string | number; commit?: Index}): string {
  const vote = h.vote === undefined ? '' : ` vote ${voteWord(h.vote, h.voteId)}`
  return `term ${h.term}${vote}${h.commit === undefined ? '' : ` commit ${h.commit}`}`
}

/** The file's name and the byte: `wal_0_0.log@3496`. */
export function placeWords(place: Place): string {
  return `${place.file.slice(place.file.lastIndexOf('/') + 1)}@${place.at}`
}

/** The path of a file in the run folder: it is in the folder of its copy. */
export function inRun(dir: string, file: string): string {
  return `${dir}/${file}`
}

export function placeCite(node: NodeId, dir: string, place: Place, note?: string): Cite {
  return {kind: 'place', node, file: inRun(dir, place.file), at: place.at, bytes: place.bytes, note}
}

/** `n1 leader of orders/0 at term 3`. */
export function changeWords(c: PushedChange): string {
  return `n${c.node} ${c.role} of ${c.group} at term ${c.term}`
}

/** Cites a change that a node reported. */
export function changeCite(c: PushedChange, note = changeWords(c)): Cite {
  return {kind: 'reading', node: c.node, incarnation: c.incarnation, source: 'control', pushed: true, note}
}

/** The command that shows a location. The renderer replaces `RUN` with the run folder. */
export function seeCommand(dir: string, place: Place): string {
  return `chronik wal dump RUN/${inRun(dir, place.file)} --at ${place.at} --hex`
}

export function nodeWords(nodes: readonly NodeId[]): string {
  return nodes.map(n => `n${n}`).join(' ')
}

/** Is it the metadata group, under any engine's name for it? Messages omit its name. */
export function isMetadata(group: string): boolean {
  return /^__(raft|cluster)_metadata\//.test(group)
}

const VALUE_CHARS_MAX = 60

/** A value that a broker returned, which may be any bytes: `v12`, `60 zero bytes`, `v1<58 zero bytes>`. */
export function valueWords(value: string): string {
  if (value === '') return 'an empty value'
  const describe = (run: string): string => count(run.length, /^\0+$/.test(run) ? 'zero byte' : 'unprintable byte')
  // Printable text has the even indexes. Invalid UTF-8 was decoded as U+FFFD.
  const parts = value.split(/([\p{Cc}\p{Bidi_Control}\ufffd]+)/u)
  if (parts[1] === value) return describe(value)
  let shown = ''
  for (const [at, part] of parts.entries()) {
    const room = Math.max(0, VALUE_CHARS_MAX - shown.length)
    if (at % 2 === 0 && part.length > room) return `${shown}${part.slice(0, room)}…`
    shown += at % 2 === 0 ? part : `<${describe(part)}>`
  }
  return shown
}
