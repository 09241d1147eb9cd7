// A snapshot file as the only item of a log.
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {formatCount} from '../../../base/units.ts'
import type {DecodedItem, ItemDetail} from '../../disk/reader.ts'
import {readSnapshot, type SnapshotSeen} from '../snapshot.ts'

/** It has every field of the file, and says whether the hash and the CRC are valid. */
export function snapshotItem(path: string): DecodedItem {
  const seen = readSnapshot(linkedFiles, path)
  const {index = 0, term = 0, bytes, why, crc32} = seen
  const detail: ItemDetail = {
    name: 'Snapshot',
    description: why ?? '',
    checksum: crc32,
    fields: fieldLines(seen),
    json: () => snapshotJson(seen),
  }
  const place = {file: '', at: 0, bytes, detail}
  return why === undefined
    ? {kind: 'Snapshot', index, term, ...place}
    : {kind: 'Problem', problem: 'corrupt', why, ...place}
}

function fieldLines(seen: SnapshotSeen): Array<[string, string]> {
  const {confState, crc32, crcOk, dataBytes, index, state, stateHash, stateHashOk, term, why} = seen
  const lines: Array<[string, string]> = [
    ['index', index === undefined ? '-' : `${index}  term ${term}`],
    ['voters', confState ? list(confState.voters) : '-'],
  ]
  if (confState && confState.learners.length > 0) lines.push(['learners', list(confState.learners)])
  if (confState && confState.votersOutgoing.length > 0) lines.push(['outgoing', list(confState.votersOutgoing)])
  lines.push(['data', `${formatCount(dataBytes ?? 0)} bytes`])
  for (const [name, value] of Object.entries(state ?? {}))
    lines.push([`  ${name}`, Array.isArray(value) ? list(value) : String(value)])
  lines.push(
    ['state hash', stateHash === undefined ? 'missing' : `${stateHash}  ${stateHashOk ? 'ok' : 'WRONG'}`],
    ['crc32', crc32 === undefined ? 'missing' : `${crc32}  ${crcOk ? 'ok' : 'WRONG'}`],
    ['verdict', why === undefined ? 'OK' : `CORRUPT: ${why}`],
  )
  return lines
}

const list = (all: readonly unknown[]): string => (all.length === 0 ? 'none' : all.map(String).join(' '))

/** One snapshot file for `--json` (`wal dump` in docs/commands.md). */
export function snapshotJson({bytes, path, why, ...fields}: SnapshotSeen): Record<string, unknown> {
  return {
    file: path,
    kind: 'snapshot',
    bytes,
    verdict: why === undefined ? 'OK' : 'CORRUPT',
    ...fields,
    ...(why === undefined ? {} : {why}),
  }
}
