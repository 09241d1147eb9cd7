import {basename, resolve} from 'node:path'
import {UsageError} from '../../../base/errors.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {formatCount} from '../../../base/units.ts'
import {isSnapshotName, readSnapshot, type SnapshotSeen} from '../../../engines/wal/snapshot.ts'
import {sanitise, shortened} from '../../render/sanitise.ts'
import {tildePath} from '../../status-table.ts'
import type {DumpOutput} from '../dump-output.ts'

const STATE_SHOWN_MAX = 400

/** The snapshot files among the arguments; undefined if there are none. */
export function namedSnapshots(args: readonly string[]): string[] | undefined {
  const named = args.filter(arg => isSnapshotName(basename(arg)) && linkedFiles.stat(resolve(arg))?.kind === 'file')
  if (named.length === 0) return undefined
  if (named.length < args.length) throw new UsageError('Dump snapshots and segments in separate commands.')
  return named.map(arg => resolve(arg))
}

/** `wal dump` of snapshot files: every field, and whether the hash and the CRC are valid. */
export async function dumpSnapshots(paths: readonly string[], output: DumpOutput): Promise<void> {
  for (const [i, path] of paths.entries()) {
    const seen = readSnapshot(linkedFiles, path)
    if (output.asJson) {
      await output.json(JSON.stringify(snapshotJson(seen)))
      continue
    }
    if (i > 0) await output.line('')
    await output.line(`${sanitise(tildePath(path))}  ${formatCount(seen.bytes)} bytes`)
    for (const [name, text] of fieldLines(seen)) await output.row(`  ${name.padEnd(12)}${text}`, 14)
  }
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
    lines.push([`  ${name}`, shortened(sanitise(Array.isArray(value) ? list(value) : String(value)), STATE_SHOWN_MAX)])
  lines.push(
    ['state hash', stateHash === undefined ? 'missing' : `${stateHash}  ${stateHashOk ? 'ok' : 'WRONG'}`],
    ['crc32', crc32 === undefined ? 'missing' : `${crc32}  ${crcOk ? 'ok' : 'WRONG'}`],
    ['verdict', why === undefined ? 'OK' : `CORRUPT: ${sanitise(why)}`],
  )
  return lines
}

const list = (all: readonly unknown[]): string => (all.length === 0 ? 'none' : all.map(String).join(' '))

/** One snapshot file for `--json` (docs/commands-json.md). */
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
