import {linkedFiles} from '../../../../base/io/node/linked-files.ts'
import {countWithCommas} from '../../../../base/plural.ts'
import type {Replica} from '../../../disk/reader.ts'
import {type CheckedFile, type Verdict, withLoss} from '../../../disk/results.ts'
import {logDirPath, readIdentity} from '../log-dir.ts'
import {nextStepsOf} from '../next-steps.ts'
import type {FileCheck, Reaction} from '../verify/findings.ts'
import {verifyKafka} from '../verify/index.ts'
import {type Folder, REMOTE_INDEX_CACHE} from '../volume.ts'
import type {KafkaLog} from './log.ts'

interface KafkaSource extends Pick<Replica, 'label' | 'node'> {
  folder: Folder
  /** The ID in `meta.properties`. */
  broker?: number
}

export async function checkFiles(replicas: ReadonlyArray<Replica<KafkaLog>>): Promise<CheckedFile[]> {
  const sources = replicas.map(({label, node, log}) => ({label, node, folder: log.folder, broker: log.owner.id}))
  const folders = sources.map(source => source.folder)
  const results = await verifyKafka(linkedFiles, folders)
  const all = results.flatMap(({files}, i) => files.map(check => ({...sources[i], check})))
  const nodes = new Map<string, Pick<CheckedFile, 'nextStart' | 'whyUndecided' | 'nextSteps'>>()
  for (const label of new Set(sources.map(source => source.label))) {
    const own = all.filter(file => file.label === label)
    const isWhole = results.some((result, i) => result.decidesStart && sources[i].label === label)
    const nextSteps = await nextStepsOf(results.filter((_, i) => sources[i].label === label))
    const checks = own.map(file => file.check)
    nodes.set(label, {nextStart: nextStartOf(checks, isWhole), whyUndecided: whyUndecided(own), nextSteps})
  }
  return all.map(file => ({...fileOf(file, file.check), ...nodes.get(file.label)}))
}

/** `isWhole`: these are all files of a log directory. Otherwise they can only show that Kafka will not start. */
function nextStartOf(checks: readonly FileCheck[], isWhole: boolean): CheckedFile['nextStart'] {
  const findings = checks.flatMap(check => check.findings)
  const having = (action: Reaction['action']): Reaction | undefined =>
    findings.find(({kafka}) => kafka?.action === action)?.kafka
  const fatal = having('refuses-to-start') ?? having('fails-log-dir')
  if (fatal) return {rank: 0, willStart: false, text: sentence(fatal)}
  if (!isWhole) return undefined
  if (having('unknown') || findings.some(({verdict}) => verdict === 'UNREADABLE'))
    return {rank: 0, willStart: null, text: 'The files do not tell whether Kafka will start.'}
  const isDamaged = findings.some(({verdict, loss}) => withLoss(verdict, loss) === 'CORRUPT')
  const doubt = findings.some(({loss}) => loss) ? ', but records may be missing' : ''
  return {rank: 0, willStart: true, text: `Kafka will start${isDamaged ? ', but with damaged data' : doubt}.`}
}

function whyUndecided(sources: readonly KafkaSource[]): string | undefined {
  const logDir = sources.find(({folder}) => folder.kind === 'log directory')?.folder
  if (!logDir) return undefined
  const {isKRaft, brokerId} = readIdentity(linkedFiles, logDir.path)
  if (!isKRaft && brokerId !== undefined) return 'its metadata is in ZooKeeper'
  return 'its metadata log is not among them. Name all of its log.dirs, and its metadata.log.dir'
}

function fileOf({label, folder, node, broker}: KafkaSource, check: FileCheck): CheckedFile {
  const {entry, batches, records, findings} = check
  const verdict = findings.reduce<Verdict>((worst, {loss}) => withLoss(worst, loss), check.verdict)
  const hasBatches = !check.skipped && (entry.kind === 'segment' || entry.kind === 'snapshot')
  const faulty = findings.map(({at = 0, bytes = entry.bytes, why, verdict, loss, kafka}) => {
    return {at, bytes, why, torn: verdict === 'TORN' || verdict === 'open', verdict: withLoss(verdict, loss), kafka}
  })
  // The cache only copies indexes from remote storage.
  const holdsData = verdict === 'NOT CHECKED' ? entry.name !== REMOTE_INDEX_CACHE : undefined
  return {
    label,
    root: folder.kind === 'files' ? entry.path : logDirPath(folder),
    log: logDirPath(folder) === folder.path ? undefined : folder.name,
    name: entry.name,
    bytes: entry.kind === 'directory' ? undefined : entry.bytes,
    content: hasBatches ? [countWithCommas(batches, 'batch', 'batches'), countWithCommas(records, 'record')] : [],
    range: check.offsets,
    verdict,
    findings: findings.map(({kafka, ...finding}, i) => ({
      ...finding,
      torn: finding.verdict === 'TORN',
      notes: kafka && kafka !== findings[i - 1]?.kafka ? [sentence(kafka)] : [],
    })),
    holdsData,
    isAuxiliary: !hasBatches && folder.kind !== 'files',
    json: {
      node,
      broker,
      file: entry.path,
      kind: entry.kind,
      bytes: entry.bytes,
      verdict,
      batches,
      records,
      faulty,
      holdsData,
    },
  }
}

function sentence({text}: Reaction): string {
  return `Kafka ${text}.`
}
