import {EXIT, type ExitCode, messageOf} from '../../../base/errors.ts'
import type {GroupName} from '../../../base/ids.ts'
import type {DecodedLog} from '../../../engines/disk-reader.ts'
import {readSettled} from '../../../inspect/reread.ts'
import {hardStateWords} from '../../../judge/words.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import type {HardStateOptions, Inspection, LiveState} from '../inspector.ts'
import {type Disk, holding, refuseFlags, storedWords} from './sources.ts'

interface Row {
  disk: Disk
  group?: GroupName
  stored?: DecodedLog['hardState']
  live?: LiveState
  error?: string
  verdict?: 'same' | 'DIFFERS' | 'unknown'
}

export async function hardState(
  disks: readonly Disk[],
  inspection: Inspection,
  {history, liveState}: HardStateOptions,
): Promise<ExitCode> {
  refuseFlags({history})
  const rows = await readSettled<Disk, Row>(holding(disks, inspection.group), {
    read: disk => rowOf(disk, inspection.group, liveState),
    isSuspect: row => row.verdict !== undefined && row.verdict !== 'same',
    version: () => undefined,
  })
  if (!inspection.asJson) inspection.out(columns([['NODE', 'ON DISK', 'WHERE', 'LIVE', ''], ...rows.map(cells)]))
  else
    for (const {disk, group, stored, live = null, verdict = null, error} of rows) {
      const found = stored ? {...stored, commit: stored.commit ?? null, file: disk.pathOf(stored.file)} : null
      inspection.json({node: disk.node, group, disk: found, live, verdict, error})
    }
  if (rows.some(row => row.verdict === 'DIFFERS')) return EXIT.failed
  return rows.some(row => row.verdict === 'unknown') ? EXIT.unknown : EXIT.ok
}

async function rowOf(
  disk: Disk,
  wanted: GroupName | undefined,
  liveState: HardStateOptions['liveState'],
): Promise<Row> {
  try {
    const logs = disk.selected(wanted)
    const {group, hardState: stored} = logs.find(log => log.hardState) ?? logs[0]
    const live = disk.node === undefined ? undefined : await liveState(disk.node, group)
    const {term = 0, vote = 0, commit = 0} = stored ?? {}
    const agrees = live?.term === term && (live.vote ?? vote) === vote && live.commit >= commit
    return {disk, group, stored, live, verdict: live && (agrees ? 'same' : 'DIFFERS')}
  } catch (error) {
    return {disk, group: wanted, error: messageOf(error), verdict: 'unknown'}
  }
}

function cells({disk, stored, live, error, verdict}: Row): string[] {
  return [
    disk.name,
    stored ? storedWords(stored) : 'none',
    stored ? `${disk.nameOf(stored.file).split('/').slice(-2).join('/')}@${stored.at}` : '-',
    live ? hardStateWords(live) : '-',
    error ?? verdict ?? '',
  ].map(cell => sanitise(cell))
}
