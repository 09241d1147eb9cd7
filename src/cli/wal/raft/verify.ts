import {basename} from 'node:path'
import {messageOf} from '../../../base/errors.ts'
import {formatCount} from '../../../base/units.ts'
import type {NextStep} from '../../../engines/api.ts'
import {readSettled} from '../../../inspect/reread.ts'
import type {SidecarCheck} from '../../../inspect/sidecar.ts'
import {emptyCheck, type Phantoms, type SegmentCheck, type SnapshotCheck, verifyGroup} from '../../../inspect/verify.ts'
import {nodeFiles} from '../../../io/node/read-only-files.ts'
import {hardStateWords} from '../../../judge/words.ts'
import type {CheckedFile, Finding, Inspection, Verdict} from '../inspector.ts'
import {count, span} from '../text.ts'
import {snapshotJson} from './snapshots.ts'
import {labelOf, reloadGroup, versionOf, type WalSource, walSources} from './sources.ts'

type CheckedSegment = Omit<SegmentCheck, 'verdict'> & {verdict: Verdict}

interface CheckedGroup {
  source: WalSource
  segments: CheckedSegment[]
  sidecars: SidecarCheck[]
  snapshots: SnapshotCheck[]
}

const PHANTOMS_SHOWN = 40

export async function checkFiles(inspection: Inspection): Promise<CheckedFile[]> {
  const groups = await checkGroups(walSources(inspection.targets, {...inspection, allGroups: true}))
  return [
    ...groups.flatMap(({source, segments}) => segments.map(check => fileOf(source, check, segmentFields(check)))),
    ...groups.flatMap(({source, sidecars}) => sidecars.map(check => fileOf(source, check, sidecarFields(check)))),
    ...groups.flatMap(({source, snapshots}) => snapshots.map(check => fileOf(source, check, snapshotFields(check)))),
  ]
}

export function checkGroups(sources: readonly WalSource[]): Promise<CheckedGroup[]> {
  return readSettled<WalSource, CheckedGroup>(sources, {
    read(source, previous) {
      const checked = checkGroup(reloadGroup(source))
      for (const segment of checked.segments) {
        const before = previous?.segments.find(({path}) => path === segment.path)
        if (segment.verdict === 'TORN' && before && before.bytes !== segment.bytes) segment.verdict = 'open'
      }
      return checked
    },
    isSuspect: ({segments, snapshots, sidecars}) =>
      [...segments, ...snapshots, ...sidecars].some(check => ['TORN', 'CORRUPT', 'UNREADABLE'].includes(check.verdict)),
    version: versionOf,
  })
}

function checkGroup(source: WalSource): CheckedGroup {
  try {
    return {source, ...verifyGroup(nodeFiles, source.place, source.single)}
  } catch (error) {
    const empty = emptyCheck(source.place.segments[0]?.path ?? source.place.dir, 0)
    const faulty = [{at: 0, bytes: 0, why: messageOf(error), torn: false}]
    return {source, segments: [{...empty, verdict: 'UNREADABLE', faulty}], snapshots: [], sidecars: []}
  }
}

type Fields = Pick<CheckedFile, 'content' | 'range' | 'findings' | 'json'>

function fileOf(source: WalSource, check: CheckedSegment | SidecarCheck | SnapshotCheck, fields: Fields): CheckedFile {
  const {path, bytes, verdict} = check
  const log = source.place.group
  const json = {node: source.node, group: log, file: path, bytes, ...fields.json, verdict}
  return {
    label: labelOf(source),
    root: source.root,
    whyUndecided: 'chronik predicts that only for Kafka, NATS, etcd and RabbitMQ',
    log,
    name: basename(path),
    bytes,
    verdict,
    ...fields,
    nextSteps: stepsFor(source, verdict),
    json,
  }
}

function stepsFor({node}: WalSource, verdict: Verdict): NextStep[] {
  if (verdict === 'TORN')
    return [{text: 'Start the node. It truncates a torn write by itself.', loses: 'no write that was fsynced'}]
  if (verdict !== 'CORRUPT') return []
  const text = 'The node refuses a corrupt log. If the other replicas have a leader, rebuild the log from them.'
  return [
    {text, commands: [`chronik repair ${node ?? 'NODE'}`], loses: 'no committed entry, and keeps the corrupt files'},
  ]
}

function segmentFields(check: CheckedSegment): Fields {
  const {path, records, batches, entries, sealed, faulty, phantoms} = check
  const {firstIndex = null, lastIndex = null, firstTerm = null, lastTerm = null} = check
  const content = [count(batches, 'batch', 'batches'), count(records, 'record'), count(entries, 'entry', 'entries')]
  if (entries > 0) content.push(`term ${span(check.firstTerm, check.lastTerm)}`)
  if (sealed) content.push('sealed')
  return {
    content,
    range: {first: check.firstIndex, last: check.lastIndex},
    findings: phantoms ? [phantomFinding(basename(path), phantoms), ...faulty] : faulty,
    json: {records, batches, entries, firstIndex, lastIndex, firstTerm, lastTerm, sealed, faulty, ambiguous: phantoms},
  }
}

function phantomFinding(file: string, {at, guessed, really, records}: Phantoms): Finding {
  const shown = `${at.slice(0, PHANTOMS_SHOWN).join(' ')}${records > PHANTOMS_SHOWN ? ' …' : ''}`
  const state = ({hardState}: Phantoms['really']): string => (hardState ? hardStateWords(hardState) : 'no HardState')
  return {
    why: `${count(records, 'HardState also reads', 'HardStates also read')} as entries: ${file}@${shown}`,
    notes: [
      `  a reader that tries Entry first recovers ${formatCount(guessed.entries)} "entries", ${state(guessed)}`,
      `  actual content: ${formatCount(really.entries)} entries, ${state(really)} (identified by base offset)`,
    ],
  }
}

function sidecarFields({path, verdict, ...sidecar}: SidecarCheck): Fields {
  const {firstIndex: first, lastIndex: last, why} = sidecar
  return {content: ['sidecar'], range: {first, last}, findings: why ? [{why}] : [], json: {kind: 'sidecar', ...sidecar}}
}

function snapshotFields({verdict, ...snapshot}: SnapshotCheck): Fields {
  const {index, term, why} = snapshot
  return {
    content: [index === undefined ? 'snapshot' : `snapshot of index ${index} term ${term}`],
    range: {first: index, last: index},
    findings: why ? [{why}] : [],
    json: snapshotJson(snapshot),
  }
}
