import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {openTransactions} from '../../../engines/kafka/disk/transactions.ts'
import {isMetadataLog, relist} from '../../../engines/kafka/disk/volume.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import type {Inspection} from '../inspector.ts'
import {span} from '../text.ts'
import {kafkaSources} from './sources.ts'

/** `wal dump --open-transactions` */
export async function listOpenTransactions(inspection: Inspection): Promise<ExitCode> {
  const rows: string[][] = []
  const problems: string[] = []
  for (const {folder, label, node, broker} of kafkaSources(inspection, 'all')) {
    if (isMetadataLog(folder)) continue
    const {open, incomplete} = await openTransactions(linkedFiles, relist(linkedFiles, folder))
    const where = {node, broker, dir: folder.path}
    if (incomplete) {
      problems.push(sanitise(`${label}  ${folder.name}: the list may be wrong: ${incomplete}`))
      if (inspection.asJson) inspection.json({...where, kind: 'Damage', why: incomplete})
    }
    for (const t of open) {
      if (inspection.asJson) inspection.json({...where, kind: 'OpenTransaction', ...t})
      const detail = t.state
        ? `${t.transactionalId}: ${t.state} in ${t.partitions?.join(', ')}`
        : `offsets ${span(t.firstOffset, t.lastOffset)}`
      const started = new Date(t.startTimestamp ?? Number.NaN).toJSON() ?? '-'
      const cells = [label, folder.name, String(t.producerId), String(t.producerEpoch), started, detail]
      rows.push(cells.map(cell => sanitise(cell)))
    }
  }
  if (!inspection.asJson) {
    const head = ['NODE', 'PARTITION', 'PRODUCER', 'EPOCH', 'STARTED', 'TRANSACTION']
    inspection.out([rows.length > 0 ? columns([head, ...rows]) : 'No open transactions.', ...problems].join('\n'))
  }
  return problems.length > 0 ? EXIT.unknown : EXIT.ok
}
