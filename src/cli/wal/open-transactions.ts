// `wal dump --open-transactions`.
import {EXIT, type ExitCode, UsageError} from '../../base/errors.ts'
import {span} from '../../engines/disk/text.ts'
import {sanitise} from '../render/sanitise.ts'
import {columns} from '../terminal.ts'
import {type Inspection, logName, replicasOf} from './inspection.ts'

export async function listOpenTransactions(inspection: Inspection): Promise<ExitCode> {
  const rows: string[][] = []
  const problems: string[] = []
  for (const {log, label, node} of replicasOf(inspection, 'all')) {
    if (!log.openTransactions) throw new UsageError('--open-transactions is supported for Kafka files only.')
    const {open = [], incomplete, json} = (await log.openTransactions()) ?? {}
    const where = {node, ...json}
    if (incomplete) {
      problems.push(sanitise(`${label}  ${logName(log)}: the list may be wrong: ${incomplete}`))
      if (inspection.asJson) inspection.json({...where, kind: 'Damage', why: incomplete})
    }
    for (const t of open) {
      if (inspection.asJson) inspection.json({...where, kind: 'OpenTransaction', ...t})
      const detail = t.state
        ? `${t.transactionalId}: ${t.state} in ${t.partitions?.join(', ')}`
        : `offsets ${span(t.firstOffset, t.lastOffset)}`
      const started = new Date(t.startTimestamp ?? Number.NaN).toJSON() ?? '-'
      const cells = [label, logName(log), String(t.producerId), String(t.producerEpoch), started, detail]
      rows.push(cells.map(cell => sanitise(cell)))
    }
  }
  if (!inspection.asJson) {
    const head = ['NODE', 'PARTITION', 'PRODUCER', 'EPOCH', 'STARTED', 'TRANSACTION']
    inspection.out([rows.length > 0 ? columns([head, ...rows]) : 'No open transactions.', ...problems].join('\n'))
  }
  return problems.length > 0 ? EXIT.unknown : EXIT.ok
}
