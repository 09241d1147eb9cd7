// The remedies for a damaged log directory of Kafka.
import {join} from 'node:path'
import type {NextStep} from '../../../engines/api.ts'
import {
  atMost,
  cutOut,
  distinct,
  doubtAbout,
  grouped,
  listed,
  type Remedy,
  sh,
  stepsOf,
  Variable,
  VERIFY_WHOLE,
} from '../../../engines/remedies.ts'
import {isKafkaUuid, offsetInName, parsePartitionName} from '../../../inspect/kafka/names.ts'
import type {FolderCheck} from '../../../inspect/kafka/verify/findings.ts'
import {METADATA_TOPIC_ID} from '../../../inspect/kafka/verify/metadata-log.ts'
import type {MetadataSurvey} from '../../../inspect/kafka/verify/metadata-survey.ts'
import {latestSnapshot} from '../../../inspect/kafka/volume.ts'
import {type Damage, type DamageKind, damageOf, isFatal, knownEnd, missingOffsets, type Node} from './damage.ts'

const DOCS = 'https://kafka.apache.org/documentation/'
const LOG_START = 'log-start-offset-checkpoint'
const OF_RECORDS: readonly DamageKind[] = ['invalid bytes', 'invalid batch', 'missing records']

const removeFiles = (damages: readonly Damage[]) => ({stopped: distinct(damages.map(({file}) => sh`rm -f ${file}`))})

export const REMEDIES: ReadonlyArray<Remedy<Damage, Node>> = [
  {
    id: 'remove-foreign-entry',
    applies: ({kind}) => kind === 'foreign entry',
    text: damages => `Remove ${names(damages)}, which Kafka cannot load. It stays in the copy.`,
    commands: damages => ({stopped: distinct(damages.map(({file}) => sh`rm -r ${file}`))}),
    loses: 'nothing',
  },
  {
    id: 'write-offset',
    replaces: 'log',
    applies: ({wrongOffset}) => wrongOffset !== undefined,
    text: 'Correct the offset of one batch, which the batches around it show, and verify again.',
    commands: damages => ({
      stopped: distinct(damages.flatMap(({wrongOffset}) => wrongOffset ?? [])).map(({file, at, offset}) => {
        const bytes = Buffer.alloc(8)
        bytes.writeBigUInt64BE(BigInt(offset))
        const escaped = [...bytes].map(byte => `\\${byte.toString(8)}`).join('')
        return sh`printf ${escaped} | dd bs=1 seek=${at} conv=notrunc \tof=${file}`
      }),
    }),
    loses: 'nothing',
  },
  {
    id: 'keep-one-partition',
    applies: ({kind}) => kind === 'duplicate partition',
    text: damages =>
      `Compare the two directories of ${partitions(damages)} with chronik wal diff, and move the one that is behind ` +
      'out of its log directory.',
    loses: 'the records that only that directory has',
  },
  {
    id: 'remove-bootstrap',
    applies: ({kind}, {logDir}) => kind === 'bootstrap' && logDir.hasCheckpoints,
    text: 'Remove bootstrap.checkpoint, which a cluster needs only for its first start.',
    commands: removeFiles,
    loses: 'nothing',
  },
  {
    id: 'write-properties',
    applies: ({kind}, node) => kind === 'properties' && identityOf(node) !== undefined,
    text: (_, node) =>
      'Write meta.properties again, with the IDs that the node has registered.' +
      (hasClusterId(node) ? '' : " Set CLUSTER_ID to the one in Kafka's own log, or on another node."),
    commands([{file}], node) {
      const [nodeId, directoryId] = identityOf(node) ?? []
      const clusterId = hasClusterId(node) ? `${node.logDir.clusterId}` : new Variable('CLUSTER_ID')
      const format = String.raw`version=1\nnode.id=%s\ndirectory.id=%s\ncluster.id=%s\n`
      return {stopped: [sh`printf ${format} \t${nodeId ?? ''} ${directoryId ?? ''} ${clusterId} \t> ${file}`]}
    },
    loses: 'nothing',
  },
  {
    id: 'correct-properties',
    applies: ({kind}, node) => kind === 'properties' && identityOf(node) === undefined,
    text:
      'Correct meta.properties. It needs version=1, the node.id of server.properties, the cluster.id of the other ' +
      'nodes, and the directory.id that chronik wal dump shows in the last registration of this node.',
    loses: 'nothing',
  },
  {
    id: 'write-topic-id',
    applies: (damage, node) => damage.kind === 'topic id' && topicIdOf(damage, node) !== undefined,
    text: damages =>
      damages.some(({check, kafka}) => check.entry.bytes > 0 && kafka?.action === 'discards-partition')
        ? 'Unless the directory is from another topic of the same name, write the topic ID to partition.metadata.'
        : 'Write the topic ID to partition.metadata.',
    commands: (damages, node) => ({
      stopped: damages.map(
        one => sh`printf ${String.raw`version: 0\ntopic_id: %s`} ${topicIdOf(one, node) ?? ''} \t> ${one.file}`,
      ),
    }),
    loses: 'nothing',
  },
  {
    id: 'copy-topic-id',
    applies: (damage, node) => damage.kind === 'topic id' && topicIdOf(damage, node) === undefined,
    text: 'Copy partition.metadata from another partition or replica of the same topic.',
    loses: 'nothing',
  },
  {
    id: 'rebuild-indexes',
    applies: ({kind}) => kind === 'index',
    text: 'Remove the indexes of the segment, which Kafka then rebuilds.',
    commands: damages => ({stopped: removeIndexes(damages)}),
    loses: 'nothing',
  },
  {
    id: 'remove-producer-snapshot',
    applies: ({kind}) => kind === 'producer snapshot',
    text: "Remove the damaged snapshot of the producers' state.",
    commands: removeFiles,
    loses: 'no record',
  },
  {
    id: 'remove-snapshot',
    applies: damage => damage.kind === 'snapshot' && isReplaceable(damage),
    text: 'Remove the damaged snapshot of the metadata. Another snapshot or the log has all that it held.',
    commands: removeFiles,
    loses: 'nothing',
  },
  {
    id: 'remove-checkpoint',
    applies: ({kind}) => kind === 'offset checkpoint' || kind === 'log start',
    text: 'Remove the offset checkpoint, which Kafka writes again.',
    commands: (damages, {dir}) => ({
      stopped: distinct(damages.map(one => sh`rm ${one.kind === 'log start' ? join(dir, LOG_START) : one.file}`)),
    }),
    loses: damages =>
      damages.some(({kind}) => kind === 'log start')
        ? 'no record that the segments have, but deleted ones may return'
        : damages.some(({file}) => file.endsWith(LOG_START))
          ? 'no record, but deleted ones may return'
          : 'nothing',
  },
  {
    id: 'remove-quorum-state',
    applies: ({kind}) => kind === 'quorum state',
    text: ([{peers}]) =>
      peers === 'none'
        ? 'Remove quorum-state. An only voter does not need its last vote.'
        : `${doubtAbout(peers, 'there are other controllers')}Once any other controllers have a leader, remove quorum-state.`,
    commands: removeFiles,
    loses: 'no record',
  },
  {
    id: 'start',
    applies: ({kind}) => kind === 'repaired',
    text: 'Kafka repairs the files of an interrupted write by itself.',
    commands: () => ({}),
    loses(damages) {
      const torn = damages.filter(({check}) => check.entry.kind === 'segment')
      const alone = torn.filter(({peers, isMetadata}) => peers !== 'some' && !isMetadata)
      const losses = [
        alone.length > 0 && `${missingRecords(alone)}, which may have been acknowledged`,
        torn.some(({peers}) => peers === 'some') && 'no record that another replica has',
        torn.some(({peers, isMetadata}) => peers !== 'some' && isMetadata) &&
          'no committed metadata, unless the disk has lost data that was fsynced',
      ]
      return losses.filter(Boolean).join('; and ') || 'nothing'
    },
  },
  {
    id: 'fetch-metadata',
    replaces: 'log',
    applies: ({isMetadata, peers, kind}) =>
      isMetadata && peers !== 'none' && [...OF_RECORDS, 'snapshot'].includes(kind),
    text: ([{peers}]) =>
      `${doubtAbout(peers, 'there are other controllers')}If the other controllers have a leader, and a majority of ` +
      'all controllers have no lag, remove the metadata log. The node fetches it again, and needs no formatting.',
    commands: removeLogs,
    loses: 'nothing',
    source: `${DOCS}#replace_disk`,
  },
  {
    id: 'replace-replica',
    replaces: 'log',
    applies: ({isMetadata, peers, kind}) => !isMetadata && peers !== 'none' && [...OF_RECORDS, 'epochs'].includes(kind),
    text: damages =>
      `${doubtAbout(damages.some(({peers}) => peers === 'unknown') ? 'unknown' : 'some', 'there are other replicas')}` +
      `If another broker leads ${partitions(damages)}, remove this replica. The broker copies it from the leader.`,
    commands: removeLogs,
    loses: 'no committed record',
    source: `${DOCS}#replication`,
  },
  {
    id: 'write-epochs',
    applies: ({kind, result: {scan}}) =>
      kind === 'epochs' &&
      scan?.epochs.every(
        ({epoch, first}, i, all) => i === 0 || (epoch > all[i - 1].epoch && first > all[i - 1].first),
      ) === true,
    text: 'Write leader-epoch-checkpoint again, from the epochs of the batches.',
    commands: damages => ({
      stopped: distinct(
        damages.map(({file, result: {scan}}) => {
          const rows = scan?.epochs.map(({epoch, first}) => `${epoch} ${first}`) ?? []
          return sh`printf ${String.raw`%s\n`} ${[0, rows.length, ...rows]} \t> ${file}`
        }),
      ),
    }),
    loses: 'no record',
  },
  {
    id: 'cut-out-damage',
    applies: ({kind, isMetadata, peers}, {salvaged}) =>
      kind === 'invalid bytes' && (!isMetadata || (peers !== 'some' && salvaged?.isReplayable === true)),
    text: damages =>
      `${ifAlone(damages)} the damaged bytes out of the segment, and remove its indexes. Kafka skips their offsets.` +
      (damages.some(({result}) => result.scan?.hasTransactions)
        ? ' Then look for a transaction without its marker, with chronik wal dump --open-transactions.'
        : ''),
    commands: (damages, node, copy) => ({
      stopped: [
        ...[...grouped(damages, ({file}) => file)].flatMap(([file, own]) => cutOut(file, own, node, copy)),
        ...removeIndexes(damages),
      ],
    }),
    loses: (damages, node) => lossOf(damages, node, node.salvaged),
  },
  {
    id: 'start-without',
    applies: (damage, {loaded}) =>
      !isFatal(damage) &&
      (damage.kind === 'unassigned' ||
        (damage.isMetadata
          ? [...OF_RECORDS, 'snapshot'].includes(damage.kind) &&
            loaded?.isReplayable === true &&
            damage.peers !== 'some'
          : ['invalid batch', 'missing records', 'epochs'].includes(damage.kind))),
    text: damages =>
      damages.some(({peers}) => peers !== 'none')
        ? 'If no other replica has what is missing, accept the loss.'
        : 'If you can do without what is missing, accept the loss.',
    commands: () => ({}),
    loses: (damages, node) => lossOf(damages, node, node.loaded),
  },
  {
    id: 'remove-segment',
    applies: damage => damage.kind === 'invalid batch' && !damage.isMetadata && isFatal(damage),
    text: damages => `${ifAlone(damages, 'Remove')} the segment that Kafka cannot load, with its indexes.`,
    loses: (damages, node) => lossOf(damages, node, undefined),
  },
  {
    id: 'restore-backup',
    replaces: 'node',
    applies: ({kind, isMetadata}, {logDir}) =>
      (kind === 'bootstrap' && !logDir.hasCheckpoints) || (isMetadata && [...OF_RECORDS, 'snapshot'].includes(kind)),
    text: ([{peers}]) =>
      `If ${peers === 'none' ? '' : 'no other controller is left, and '}you have a backup, restore ` +
      '__cluster_metadata-0 from it.',
    loses: 'the changes of metadata since the backup, and every record of the topics that were created since',
  },
]

/** `results`: those of one node. Each of its log directories has its own steps. */
export async function nextStepsOf(results: readonly FolderCheck[]): Promise<NextStep[]> {
  const steps: NextStep[] = []
  for (const own of grouped(results, ({logDir}) => logDir?.folder.path).values()) {
    const logDir = own.find(({folder}) => folder.kind === 'log directory')?.logDir
    if (logDir) steps.push(...stepsOf(REMEDIES, ...(await damageOf(logDir, own))).map(withStart))
    else if (own.some(({files}) => files.some(({verdict}) => verdict === 'CORRUPT' || verdict === 'TORN')))
      steps.push(VERIFY_WHOLE)
  }
  return steps
}

function withStart(step: NextStep): NextStep {
  return {...step, text: `${step.text} Then start Kafka.`}
}

function names(damages: readonly Damage[]): string {
  return listed(damages.map(({check}) => check.entry.name))
}

function partitions(damages: readonly Damage[]): string {
  return listed(damages.map(({partition}) => partition))
}

function ifAlone(damages: readonly Damage[], verb = 'Cut'): string {
  return damages.every(({peers}) => peers === 'none') ? verb : `If no other replica is left, ${verb.toLowerCase()}`
}

function removeLogs(damages: readonly Damage[]): {stopped: string[]} {
  return {stopped: distinct(damages.map(({log, result}) => sh`rm -rf ${log ?? result.folder.path}`))}
}

function removeIndexes(damages: readonly Damage[]): string[] {
  return distinct(damages.map(({file}) => sh`rm -f ${file.replace(/(\d{20})[^/]*$/, '$1')}.*index`))
}

function hasClusterId({logDir}: Node): boolean {
  return isKafkaUuid(logDir.clusterId ?? '')
}

/** Undefined unless the registrations leave one choice. */
function identityOf({logDir, salvaged}: Node): [nodeId: number, directoryId: string] | undefined {
  const all = [...(salvaged?.directories ?? [])].flatMap(([id, dirs]) => dirs.map((dir): [number, string] => [id, dir]))
  const isAlone = salvaged?.directories.size === 1 && `${salvaged.voters}` === `${all[0]?.[0]}`
  const own = all.filter(([id]) => id === logDir.brokerId || (isAlone && logDir.hasCheckpoints))
  return all.find(([, dir]) => dir === logDir.directoryId) ?? (own.length === 1 ? own[0] : undefined)
}

function topicIdOf({isMetadata, partition}: Damage, {logDir, salvaged}: Node): string | undefined {
  if (isMetadata) return METADATA_TOPIC_ID
  return (
    logDir.image?.topicIds.get(parsePartitionName(partition)?.topic ?? '') ??
    salvaged?.partitions.get(partition)?.topicId
  )
}

/** A newer snapshot is intact, or an intact log leads from an older one, or from offset 0, to this one. */
function isReplaceable({check, result: {files, scan}}: Damage): boolean {
  const offset = offsetInName(check.entry.name)
  const intact = files
    .filter(({entry, verdict}) => entry.kind === 'snapshot' && entry.role === 'current' && verdict === 'OK')
    .map(({entry}) => offsetInName(entry.name))
  const from = Math.max(0, ...intact)
  if (from > offset) return true
  if (!scan || scan.startOffset > from || scan.endOffset < Math.max(1, offset)) return false
  const gaps = [...scan.holes.values(), ...scan.gapsBetweenSegments, ...(scan.innerGap ? [scan.innerGap] : [])]
  return gaps.every(gap => gap.from >= offset || (gap.to ?? Infinity) < from)
}

function lossOf(damages: readonly Damage[], node: Node, metadata: MetadataSurvey | undefined): string {
  const ofMetadata = damages.filter(({isMetadata}) => isMetadata)
  const ofTopics = damages.filter(({isMetadata, kind}) => !isMetadata && OF_RECORDS.includes(kind))
  const isUnknown = ({folder, scan}: FolderCheck): boolean =>
    scan?.isMetadata === false && !parsePartitionName(folder.name)?.state && !metadata?.partitions.has(folder.name)
  const discarded = distinct([
    ...damages.filter(({kind}) => kind === 'unassigned').map(({result}) => result),
    ...(ofMetadata.length > 0 ? node.results.filter(isUnknown) : []),
  ])
  const records = discarded.flatMap(({files}) => files).reduce((sum, check) => sum + check.records, 0)
  const losses = [
    ofTopics.length > 0 && missingRecords(ofTopics),
    ofMetadata.length > 0 && missingMetadata(ofMetadata, metadata === node.salvaged),
    discarded.length > 0 &&
      `${listed(discarded.map(({folder}) => folder.name))}, with ${atMost(records, 'record')}, which Kafka discards`,
  ]
  return losses.filter(Boolean).join('; and ') || 'no record, but the history of leader epochs'
}

function missingMetadata(damages: readonly Damage[], isCutOut: boolean): string {
  const {folder, scan} = damages[0].result
  const covered = offsetInName(latestSnapshot(folder)?.name ?? '')
  const holes = [...(scan?.holes.values() ?? [])].filter(({to = Infinity}) => !isCutOut || to >= covered)
  if (isCutOut && holes.length === 0) return 'no metadata, because a snapshot covers these bytes'
  if (isCutOut) {
    const ranges = holes.map(({from, to}) => `${Math.max(from, covered)} to ${to ?? 'the end'}`)
    return `the changes of metadata at the offsets ${listed(ranges)}`
  }
  const rest = holes.length > 0 ? `, and all from offset ${Math.max(holes[0].from, covered)} on` : ''
  return `the changes of metadata that are reported as missing${rest}`
}

function missingRecords(damages: readonly Damage[]): string {
  let count = 0
  const [counted, ends]: string[][] = [[], []]
  for (const [partition, own] of grouped(damages, one => one.partition)) {
    const {result} = own[0]
    const {scan} = result
    const expected = knownEnd(result, partition)
    const unusable = distinct(own.filter(({kind}) => kind === 'invalid batch').map(({check}) => check))
    const inner = (scan ? missingOffsets(result, scan) : 0) + unusable.reduce((sum, {records}) => sum + records, 0)
    // Kafka truncates the log at a torn write.
    const truncated = own.find(({kind}) => kind === 'repaired')?.kafka?.offset
    const end = truncated ?? scan?.endOffset ?? 0
    const last = scan?.segments.at(-1)?.name ?? ''
    const isAtEnd = ({check, kind}: Damage): boolean =>
      kind !== 'invalid bytes' && (check.entry.name === '.' || offsetInName(check.entry.name) >= offsetInName(last))
    count += inner
    if (inner > 0) counted.push(partition)
    if (!scan || truncated !== undefined || scan.endsInDamage || expected > end || (inner === 0 && own.some(isAtEnd)))
      ends.push(
        `of ${partition} from offset ${end} on${expected > end ? ` (a checkpoint shows ${expected - end})` : ''}`,
      )
  }
  const losses = [
    count > 0 && `${atMost(count, 'record')} of ${listed(counted)}`,
    ends.length > 0 && `the records ${listed(ends)}`,
  ]
  return losses.filter(Boolean).join(', and ') || `the records of ${partitions(damages)} that are reported as missing`
}
