import {basename, relative} from 'node:path'
import {messageOf} from '../../../base/errors.ts'
import {fileTreeOf} from '../../../base/io/node/file-tree.ts'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {groupedBy} from '../../../base/lists.ts'
import {countWithCommas} from '../../../base/plural.ts'
import {formatCount} from '../../../base/units.ts'
import {hardStateWords} from '../../../checks/words.ts'
import type {NextStep} from '../../api.ts'
import {unreadableFiles} from '../../disk/left-out.ts'
import type {Replica} from '../../disk/reader.ts'
import {readSettled} from '../../disk/reread.ts'
import type {CheckedFile, FileFinding, Verdict} from '../../disk/results.ts'
import {span} from '../../disk/text.ts'
import {LOST_FSYNC, stated} from '../../remedies/loss.ts'
import {inUseSentence} from '../../remedies/users.ts'
import type {SidecarCheck} from '../sidecar.ts'
import {emptyCheck, type Phantoms, type SegmentCheck, type SnapshotCheck, verifyGroup} from '../verify.ts'
import {relisted, versionOf, type WalLog, type WalSource} from './log.ts'
import {snapshotJson} from './snapshot-item.ts'

type Source = WalSource & Pick<Replica, 'label' | 'node'>
type Hint = (command: string) => string | undefined
type CheckedSegment = Omit<SegmentCheck, 'verdict'> & {verdict: Verdict}

interface CheckedGroup {
  source: Source
  segments: CheckedSegment[]
  sidecars: SidecarCheck[]
  snapshots: SnapshotCheck[]
}

const PHANTOMS_SHOWN = 40

export async function checkFiles(replicas: ReadonlyArray<Replica<WalLog>>, hint: Hint): Promise<CheckedFile[]> {
  const groups = await checkGroups(replicas.map(({log, label, node}) => ({...log.source, label, node})))
  const files = [
    ...groups.flatMap(({source, segments}) => segments.map(check => fileOf(source, check, segmentFields(check)))),
    ...groups.flatMap(({source, sidecars}) => sidecars.map(check => fileOf(source, check, sidecarFields(check)))),
    ...groups.flatMap(({source, snapshots}) => snapshots.map(check => fileOf(source, check, snapshotFields(check)))),
  ]
  const steps = new Map<string, NextStep[]>()
  for (const [label, [{source}]] of groupedBy(groups, group => group.source.label)) {
    const own = files.filter(file => file.label === label)
    steps.set(label, stepsFor(source, own, hint))
    if (!source.single) files.push(...linksAndUnreadable(source, own))
  }
  return files.map(file => ({nextSteps: steps.get(file.label), ...file}))
}

/** Links are read as chronik-server reads them. */
function linksAndUnreadable(source: Source, checked: readonly CheckedFile[]): CheckedFile[] {
  const {root, node, label} = source
  const {links, unreadable} = fileTreeOf(root)
  const findings = [{why: 'it is a symbolic link, which the embedded broker does not follow'}]
  // The user may name the directory through a link.
  const inside = links.filter(({path}) => path !== root)
  const warnings = inside.map(({path}): CheckedFile => {
    const json = {node, file: path, bytes: 0, verdict: 'WARNING', faulty: findings}
    return {label, root, name: relative(root, path), content: [], verdict: 'WARNING', findings, json}
  })
  return [...warnings, ...unreadableFiles({label, root, node}, unreadable, checked)]
}

function checkGroups(sources: readonly Source[]): Promise<CheckedGroup[]> {
  return readSettled<Source, CheckedGroup>(sources, {
    read(source, previous) {
      const checked = checkGroup({...source, ...relisted(source)})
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

function checkGroup(source: Source): CheckedGroup {
  try {
    return {source, ...verifyGroup(linkedFiles, source.place, source.single)}
  } catch (error) {
    const empty = emptyCheck(source.place.segments[0]?.path ?? source.place.dir, 0)
    const faulty = [{at: 0, bytes: 0, why: messageOf(error), torn: false}]
    return {source, segments: [{...empty, verdict: 'UNREADABLE', faulty}], snapshots: [], sidecars: []}
  }
}

type Fields = Pick<CheckedFile, 'content' | 'range' | 'findings' | 'json'>

function fileOf(source: Source, check: CheckedSegment | SidecarCheck | SnapshotCheck, fields: Fields): CheckedFile {
  const {path, bytes, verdict} = check
  const log = source.place.group
  const json = {node: source.node, group: log, file: path, bytes, ...fields.json, verdict}
  return {
    label: source.label,
    root: source.root,
    whyUndecided: 'chronik does not predict that for the embedded broker or chronik-server',
    log,
    name: basename(path),
    bytes,
    verdict,
    ...fields,
    json,
  }
}

/** A repair also starts the node, and so deals with torn writes too. */
function stepsFor({node, root}: Source, files: readonly CheckedFile[], hint: Hint): NextStep[] {
  const has = (verdict: Verdict): boolean => files.some(file => file.verdict === verdict)
  if (has('CORRUPT')) {
    // chronik repair changes a node of a cluster, not the path that was named.
    const command = node === undefined ? undefined : hint(`chronik repair ${node}`)
    const text =
      'The node refuses a corrupt log. If the other replicas have a leader, rebuild the log from them' +
      `${command ? '' : ', with chronik repair and the number of the node'}. That keeps the corrupt files.`
    const commands = command === undefined ? undefined : [command]
    const inUse = inUseSentence(root, 'chronik repair stops the node, and refuses while any other process remains.')
    return [{text, commands, inUse, ...stated([{kind: 'none', what: 'committed entry'}])}]
  }
  if (!has('TORN')) return []
  const text = 'Start the node. It truncates a torn write by itself.'
  return [
    {text, ...stated([{kind: 'none', what: 'acknowledged write', unless: `it was not fsynced, or ${LOST_FSYNC}`}])},
  ]
}

function segmentFields(check: CheckedSegment): Fields {
  const {path, records, batches, entries, sealed, faulty, phantoms} = check
  const {firstIndex = null, lastIndex = null, firstTerm = null, lastTerm = null} = check
  const content = [
    countWithCommas(batches, 'batch', 'batches'),
    countWithCommas(records, 'record'),
    countWithCommas(entries, 'entry', 'entries'),
  ]
  if (entries > 0) content.push(`term ${span(check.firstTerm, check.lastTerm)}`)
  if (sealed) content.push('sealed')
  return {
    content,
    range: {first: check.firstIndex, last: check.lastIndex},
    findings: phantoms ? [phantomFinding(basename(path), phantoms), ...faulty] : faulty,
    json: {records, batches, entries, firstIndex, lastIndex, firstTerm, lastTerm, sealed, faulty, ambiguous: phantoms},
  }
}

function phantomFinding(file: string, {at, guessed, really, records}: Phantoms): FileFinding {
  const shown = `${at.slice(0, PHANTOMS_SHOWN).join(' ')}${records > PHANTOMS_SHOWN ? ' …' : ''}`
  const state = ({hardState}: Phantoms['really']): string => (hardState ? hardStateWords(hardState) : 'no HardState')
  return {
    why: `${countWithCommas(records, 'HardState also reads', 'HardStates also read')} as entries: ${file}@${shown}`,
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
