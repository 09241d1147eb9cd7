import {EXIT, type ExitCode} from '../../../base/errors.ts'
import {formatCount} from '../../../base/units.ts'
import {logDirPath} from '../../../inspect/kafka/log-dir.ts'
import {type FileCheck, VERDICTS} from '../../../inspect/kafka/verify/findings.ts'
import {verifyKafka} from '../../../inspect/kafka/verify/index.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {sanitise} from '../../render/sanitise.ts'
import {columns} from '../../terminal.ts'
import {exitOfVerdicts} from '../exit-codes.ts'
import type {Inspection} from '../inspector.ts'
import {count, span, tally} from '../text.ts'
import {type KafkaSource, kafkaSources} from './sources.ts'

interface Row {
  source: KafkaSource
  check: FileCheck
}

const FINDINGS_SHOWN = 10
const INDENT = ' '.repeat(11)

async function rowsOf(inspection: Inspection): Promise<Row[]> {
  const sources = kafkaSources(inspection, 'all')
  const results = await verifyKafka(
    nodeFiles,
    sources.map(source => source.folder),
  )
  return results.flatMap((result, i) => result.files.map(check => ({source: sources[i], check})))
}

export async function ls(inspection: Inspection): Promise<ExitCode> {
  const rows = await rowsOf(inspection)
  const head = ['NODE', 'PARTITION', 'FILE', 'BYTES', 'BATCHES', 'RECORDS', 'OFFSETS', 'VERDICT']
  const cells = ({source, check}: Row): string[] => [
    source.label,
    partitionOf(source) ?? '-',
    sanitise(check.entry.name),
    formatCount(check.entry.bytes),
    ...[check.batches, check.records].map(n => (hasBatches(check) ? formatCount(n) : '-')),
    span(check.offsets?.first, check.offsets?.last),
    check.verdict,
  ]
  if (inspection.asJson) for (const row of rows) inspection.json(rowJson(row))
  else inspection.out(columns([head, ...rows.map(cells)], new Set([3, 4, 5])))
  return EXIT.ok
}

export async function verify(inspection: Inspection, strict: boolean): Promise<ExitCode> {
  const rows = await rowsOf(inspection)
  if (inspection.asJson) for (const row of rows) inspection.json(rowJson(row))
  else {
    // The worst findings come last, where they stay on the screen. Valid indexes and checkpoints are only counted.
    const shown = rows.filter(
      ({source, check}) => check.verdict !== 'OK' || hasBatches(check) || source.folder.kind === 'files',
    )
    shown.sort((a, b) => VERDICTS.indexOf(b.check.verdict) - VERDICTS.indexOf(a.check.verdict))
    for (const row of shown) inspection.out(rowLines(row).join('\n'))
    for (const label of new Set(rows.map(row => row.source.label)))
      inspection.out(`${label}  ${summary(rows.filter(row => row.source.label === label).map(row => row.check))}`)
  }
  return exitOfVerdicts(
    rows.map(row => row.check.verdict),
    strict,
  )
}

function hasBatches({entry, skipped}: FileCheck): boolean {
  return !skipped && (entry.kind === 'segment' || entry.kind === 'snapshot')
}

function partitionOf({folder}: KafkaSource): string | undefined {
  return logDirPath(folder) === folder.path ? undefined : sanitise(folder.name)
}

function rowLines({source, check}: Row): string[] {
  const {entry, findings} = check
  const name = sanitise(entry.name)
  const content = hasBatches(check)
    ? `, ${count(check.batches, 'batch', 'batches')}, ${count(check.records, 'record')}`
    : ''
  const size = entry.kind === 'directory' ? '' : count(entry.bytes, 'byte') + content
  const cells = [check.verdict.padEnd(9), source.label, partitionOf(source), name !== '.' && name, size]
  const lines = [cells.filter(Boolean).join('  ')]
  for (const [i, {at, bytes = 0, verdict, why, kafka}] of findings.slice(0, FINDINGS_SHOWN).entries()) {
    const place =
      at === undefined ? '' : `${name}@${at}  ${count(bytes, 'byte')}${verdict === 'TORN' ? ', torn' : ''}: `
    lines.push(INDENT + place + sanitise(why))
    if (kafka && kafka !== findings[i - 1]?.kafka) lines.push(`${INDENT}Kafka ${sanitise(kafka.text)}.`)
  }
  if (findings.length > FINDINGS_SHOWN)
    lines.push(`${INDENT}… and ${findings.length - FINDINGS_SHOWN} more (see --json)`)
  return lines
}

function summary(checks: readonly FileCheck[]): string {
  const counts = tally(
    'file',
    checks.map(check => check.verdict),
    VERDICTS.toReversed(),
  )
  const reactions = checks.flatMap(check => check.findings.flatMap(finding => finding.kafka ?? []))
  const fatal =
    reactions.find(r => r.action === 'refuses-to-start') ?? reactions.find(r => r.action === 'fails-log-dir')
  return fatal ? `${counts}. Kafka ${fatal.text}.` : counts
}

/** See docs/inspect.md. */
function rowJson({source: {node, broker}, check}: Row): object {
  const {batches, entry, records, verdict} = check
  const faulty = check.findings.map(({at = 0, bytes = entry.bytes, why, verdict, kafka}) => {
    return {at, bytes, why, torn: verdict === 'TORN' || verdict === 'open', verdict, kafka}
  })
  return {node, broker, file: entry.path, kind: entry.kind, bytes: entry.bytes, verdict, batches, records, faulty}
}
