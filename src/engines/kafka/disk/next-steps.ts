// The remedies for a damaged log directory of Kafka.
import {join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import {distinct, groupedBy, some} from '../../../base/lists.ts'
import type {Loss, NextStep} from '../../api.ts'
import {
  type Command,
  type Commands,
  cutOut,
  overwrite,
  removeFile,
  removeTree,
  sh,
  Variable,
} from '../../remedies/commands.ts'
import {SECOND_FAILURE} from '../../remedies/loss.ts'
import {doubtAbout, filesOf, type Remedy, stepsOf, VERIFY_WHOLE} from '../../remedies/steps.ts'
import {hasQuorumWithout, othersLead, SET_BOOTSTRAP} from './cluster-checks.ts'
import {damageOf, isFatal, type KafkaDamage, type Node, OF_RECORDS} from './damage.ts'
import {CLEAN_SHUTDOWN_FILE} from './log-dir.ts'
import {lossesOfMissing, lossesOfTornWrites} from './losses.ts'
import {isKafkaUuid, offsetInName, parsePartitionName} from './names.ts'
import type {FolderCheck} from './verify/findings.ts'
import {METADATA_TOPIC_ID} from './verify/metadata-log.ts'

const DOCS = 'https://kafka.apache.org/documentation/'
const LOG_START = 'log-start-offset-checkpoint'
const CLUSTER_ID = new Variable('CLUSTER_ID')
const NO_RECORD: Loss = {kind: 'none', what: 'record'}

export const REMEDIES: ReadonlyArray<Remedy<KafkaDamage, Node>> = [
  {
    id: 'remove-foreign-entry',
    applies: ({kind}) => kind === 'foreign entry',
    text: damages => `Remove ${names(damages)}, which Kafka cannot load. It stays in the copy.`,
    commands: damages => ({stopped: filesOf(damages).map(removeTree)}),
    losses: [{kind: 'none', what: 'record that Kafka can load'}],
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
        return overwrite(file, at, bytes)
      }),
      dependsOn: distinct(damages.flatMap(({wrongOffset}) => wrongOffset?.file ?? [])),
    }),
    losses: [],
  },
  {
    id: 'keep-one-partition',
    applies: ({kind}) => kind === 'duplicate partition',
    text: damages =>
      `Compare the two directories of ${partitions(damages)} with chronik wal diff, and move the one that is behind ` +
      'out of its log directory.',
    losses: [{kind: 'unbounded', what: 'the records that only that directory has'}],
  },
  {
    id: 'recover-stray',
    applies: ({kind}) => kind === 'stray',
    text: damages =>
      `Read the records of ${partitions(damages)} with chronik wal dump. If another replica has them, or you do not ` +
      'need them, move that directory out of the log directory. Otherwise, if the partition is still empty and has ' +
      'no other replica, copy its partition.metadata into the stray directory, put that in its place, and remove ' +
      `any ${CLEAN_SHUTDOWN_FILE}. If it has new records, produce the old ones again.`,
    losses: [{kind: 'none', what: 'record', unless: 'you discard a directory that has the only copy'}],
  },
  {
    id: 'remove-bootstrap',
    applies: ({kind}, {logDir}) => kind === 'bootstrap' && logDir.hasCheckpoints,
    text: 'Remove bootstrap.checkpoint, which a cluster needs only for its first start.',
    commands: removeFiles,
    losses: [],
  },
  {
    id: 'write-properties',
    applies: ({kind}, node) => kind === 'properties' && identityOf(node) !== undefined,
    text: (_, node) =>
      'Write meta.properties again, with the IDs that the node has registered.' +
      (hasClusterId(node) ? '' : " Set CLUSTER_ID to the one in Kafka's own log, or on another node."),
    commands([{file}], node) {
      const [nodeId, directoryId] = identityOf(node) ?? []
      const clusterId = hasClusterId(node) ? `${node.logDir.clusterId}` : CLUSTER_ID
      const format = String.raw`version=1\nnode.id=%s\ndirectory.id=%s\ncluster.id=%s\n`
      const isId = {
        // Kafka accepts any text, but a file of properties does not keep these characters as they are.
        test: sh`case ${CLUSTER_ID} in *[![:graph:]]* | *\\\\*) false;; esac`,
        failure: 'CLUSTER_ID has a space, a backslash or a control character.',
      }
      return {
        checks: hasClusterId(node) ? [] : [isId],
        stopped: [sh`printf ${format} \t${nodeId ?? ''} ${directoryId ?? ''} ${clusterId} \t> ${file}`],
        creates: [file],
      }
    },
    losses: [],
  },
  {
    id: 'correct-properties',
    applies: ({kind}, node) => kind === 'properties' && identityOf(node) === undefined,
    text(_, node) {
      const ofKRaft =
        'version=1, the node.id of server.properties, the cluster.id of the other nodes, and the directory.id that ' +
        'chronik wal dump shows in the last registration of this node'
      const ofZooKeeper = 'version=0, the broker.id of server.properties, and the cluster.id of the other brokers'
      if (usesKRaft(node)) return `Correct meta.properties. It needs ${ofKRaft}.`
      return `Correct meta.properties. With ZooKeeper, it needs ${ofZooKeeper}. Otherwise it needs ${ofKRaft}.`
    },
    losses: [],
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
      creates: filesOf(damages),
    }),
    losses: [],
  },
  {
    id: 'copy-topic-id',
    applies: (damage, node) => damage.kind === 'topic id' && topicIdOf(damage, node) === undefined,
    text: 'Copy partition.metadata from another partition or replica of the same topic.',
    losses: [],
  },
  {
    id: 'rebuild-indexes',
    applies: ({kind}) => kind === 'index',
    text: 'Remove the indexes of the segment, which Kafka then rebuilds.',
    commands: damages => ({stopped: removeIndexes(damages)}),
    losses: [],
  },
  {
    id: 'remove-producer-snapshot',
    applies: ({kind}) => kind === 'producer snapshot',
    text: "Remove the damaged snapshot of the producers' state.",
    commands: removeFiles,
    losses: [NO_RECORD, {kind: 'state', what: 'the sequence numbers of producers whose batches have been deleted'}],
  },
  {
    id: 'remove-snapshot',
    applies: damage => damage.kind === 'snapshot' && isReplaceable(damage),
    text: 'Remove the damaged snapshot of the metadata. Another snapshot or the log has all that it held.',
    commands: removeFiles,
    losses: [],
  },
  {
    id: 'remove-checkpoint',
    applies: ({kind}) => kind === 'offset checkpoint' || kind === 'log start',
    text: 'Remove the offset checkpoint, which Kafka writes again.',
    commands(damages, {dir}) {
      const files = distinct(damages.map(({kind, file}) => (kind === 'log start' ? join(dir, LOG_START) : file)))
      return {stopped: files.map(removeFile), dependsOn: files}
    },
    losses(damages) {
      if (!damages.some(({kind, file}) => kind === 'log start' || file.endsWith(LOG_START))) return []
      return [
        {kind: 'none', what: 'record that the segments have'},
        {kind: 'state', what: 'the log start offsets, so deleted records may return'},
      ]
    },
  },
  {
    id: 'remove-quorum-state',
    applies: ({kind}) => kind === 'quorum state',
    text: ([{peers}]) =>
      peers === 'none'
        ? 'Remove quorum-state. An only voter does not need its last vote.'
        : `${doubtAbout(peers, 'there are other controllers')}Once any other controllers have a leader, remove quorum-state.${peers === 'some' ? SET_BOOTSTRAP : ''}`,
    commands: (damages, {logDir}) => ({
      ...removeFiles(damages),
      whileStopped: damages[0].peers === 'some' ? hasQuorumWithout(logDir.brokerId) : [],
    }),
    losses: [NO_RECORD],
  },
  {
    id: 'start',
    applies: ({kind}) => kind === 'repaired',
    text: 'Kafka repairs the files of an interrupted write by itself.',
    commands: () => ({}),
    losses: lossesOfTornWrites,
  },
  {
    id: 'fetch-metadata',
    replaces: 'log',
    applies: ({isMetadata, peers, kind}) =>
      isMetadata && peers !== 'none' && [...OF_RECORDS, 'snapshot'].includes(kind),
    text: ([{peers}]) =>
      `${doubtAbout(peers, 'there are other controllers')}If the other controllers have a leader, and those ` +
      'without lag are a majority of all controllers, remove the metadata log. The node fetches it again, and ' +
      `needs no formatting.${SET_BOOTSTRAP}`,
    commands: (damages, {logDir}) => ({whileStopped: hasQuorumWithout(logDir.brokerId), stopped: removeLogs(damages)}),
    losses: [{kind: 'none', what: 'committed metadata', unless: SECOND_FAILURE}],
    source: `${DOCS}#replace_disk`,
  },
  {
    id: 'replace-replica',
    replaces: 'log',
    applies: ({isMetadata, peers, kind}) => !isMetadata && peers !== 'none' && [...OF_RECORDS, 'epochs'].includes(kind),
    text(damages) {
      const doubt = damages.some(({peers}) => peers === 'unknown') ? 'unknown' : 'some'
      const action =
        removeLogs(damages).length > 0 ? 'remove this replica. The broker copies it' : 'the broker can copy the replica'
      return (
        `${doubtAbout(doubt, 'there are other replicas')}If another broker leads ${partitions(damages)}, and this ` +
        `one has left the ISR, ${action} from the leader. Remove any ${CLEAN_SHUTDOWN_FILE}, or the empty replica ` +
        "may be elected. Until they have caught up, none of this broker's replicas is then an eligible leader, so " +
        `its other partitions need a leader too.${SET_BOOTSTRAP}`
      )
    },
    // The controller takes only a broker that starts after an unclean shutdown out of the eligible leaders (KIP-966).
    // A broker that was still running during the check writes that file when it is stopped.
    commands: (damages, {dir, logDir}) => ({
      whileStopped: othersLead(distinct(damages.map(({partition}) => partition)), logDir.brokerId),
      stopped: [removeFile(join(dir, CLEAN_SHUTDOWN_FILE)), ...removeLogs(damages)],
    }),
    losses: [
      {
        kind: 'none',
        what: 'committed record',
        unless: 'the leader loses its data, or an unclean election is held, before this replica is in sync',
      },
    ],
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
      stopped: [...groupedBy(damages, ({file}) => file)].map(([file, [{result}]]) => {
        const rows = result.scan?.epochs.map(({epoch, first}) => `${epoch} ${first}`) ?? []
        return sh`printf ${String.raw`%s\n`} ${[0, rows.length, ...rows]} \t> ${file}`
      }),
      creates: filesOf(damages),
    }),
    losses: [NO_RECORD],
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
    commands: (damages, {dir}) => ({
      stopped: [
        ...[...groupedBy(damages, ({file}) => file)].flatMap(([file, own]) => cutOut(file, own, dir)),
        ...removeIndexes(damages),
      ],
    }),
    losses: (damages, node) => lossesOfMissing(damages, node, node.salvaged),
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
    losses: (damages, node) => lossesOfMissing(damages, node, node.loaded),
  },
  {
    id: 'remove-segment',
    applies: damage => damage.kind === 'invalid batch' && !damage.isMetadata && isFatal(damage),
    text: damages => `${ifAlone(damages, 'Remove')} the segment that Kafka cannot load, with its indexes.`,
    losses: (damages, node) => lossesOfMissing(damages, node, undefined),
  },
  {
    id: 'restore-backup',
    replaces: 'node',
    applies: ({kind, isMetadata}, {logDir}) =>
      (kind === 'bootstrap' && !logDir.hasCheckpoints) || (isMetadata && [...OF_RECORDS, 'snapshot'].includes(kind)),
    text: ([{peers}]) =>
      `If ${peers === 'none' ? '' : 'no other controller is left, and '}you have a backup, restore ` +
      '__cluster_metadata-0 from it.',
    losses: [{kind: 'since-backup', what: 'the changes of metadata, and all records of the topics that were created'}],
  },
]

/** `results`: those of one node. Each of its log directories has its own steps. */
export async function nextStepsOf(results: readonly FolderCheck[]): Promise<NextStep[]> {
  const stepsByDir = new Map<string, NextStep[]>()
  let hasPart = false
  for (const own of groupedBy(results, ({logDir}) => logDir?.folder.path).values()) {
    const logDir = own.find(({folder}) => folder.kind === 'log directory')?.logDir
    const steps = logDir ? stepsOf(REMEDIES, ...(await damageOf(logDir, own))) : []
    if (logDir && steps.length > 0) stepsByDir.set(logDir.folder.path, steps)
    hasPart ||= !logDir && own.some(({files}) => files.some(({verdict}) => verdict === 'CORRUPT' || verdict === 'TORN'))
  }
  const withStart = (step: NextStep, dir: string): NextStep => {
    if (step.remedies?.includes('make-readable')) return step
    if (stepsByDir.size === 1) return {...step, text: `${step.text} Then start Kafka.`}
    return {...step, text: `For ${dir}: ${step.text} Start Kafka only after a step for each log directory.`}
  }
  const steps = [...stepsByDir].flatMap(([dir, own]) => own.map(step => withStart(step, dir)))
  return hasPart ? [...steps, VERIFY_WHOLE] : steps
}

function names(damages: readonly KafkaDamage[]): string {
  return some(distinct(damages.map(({check}) => check.entry.name)))
}

/** All of them, because the operator must check a condition for each. */
function partitions(damages: readonly KafkaDamage[]): string {
  return some(distinct(damages.map(({partition}) => partition)), Infinity)
}

function ifAlone(damages: readonly KafkaDamage[], verb = 'Cut'): string {
  return damages.every(({peers}) => peers === 'none') ? verb : `If no other replica is left, ${verb.toLowerCase()}`
}

function removeFiles(damages: readonly KafkaDamage[]): Commands {
  return {stopped: filesOf(damages).map(removeFile)}
}

function removeLogs(damages: readonly KafkaDamage[]): Command[] {
  const dirs = distinct(damages.map(({log, result}) => log ?? result.folder.path))
  return dirs.filter(dir => linkedFiles.stat(dir) !== undefined).map(removeTree)
}

function removeIndexes(damages: readonly KafkaDamage[]): Command[] {
  const segments = distinct(damages.map(({file}) => file.replace(/(\d{20})[^/]*$/, '$1')))
  return segments.map(segment => sh`rm -f ${segment}.*index`)
}

/** False if the files leave it open. A further log directory of a KRaft node has no metadata log either. */
function usesKRaft({logDir, salvaged}: Node): boolean {
  return logDir.isKRaft || (logDir.isFormatted && !salvaged?.zooKeeperBrokers.size)
}

/** Damage may have cut the ID, so only a known form counts. The image apache/kafka:3.7.0 writes `Some(UUID)`. */
function hasClusterId({logDir}: Node): boolean {
  return isKafkaUuid((logDir.clusterId ?? '').replace(/^Some\((.*)\)$/, '$1'))
}

/** Undefined unless the registrations leave one choice. */
function identityOf(node: Node): [nodeId: number, directoryId: string] | undefined {
  if (!usesKRaft(node)) return undefined
  const {logDir, salvaged} = node
  const all = [...(salvaged?.directories ?? [])].flatMap(([id, dirs]) => dirs.map((dir): [number, string] => [id, dir]))
  const isAlone = salvaged?.directories.size === 1 && `${salvaged.voters}` === `${all[0]?.[0]}`
  const own = all.filter(([id]) => id === logDir.brokerId || (isAlone && logDir.hasCheckpoints))
  return all.find(([, dir]) => dir === logDir.directoryId) ?? (own.length === 1 ? own[0] : undefined)
}

function topicIdOf({isMetadata, partition}: KafkaDamage, {logDir, salvaged}: Node): string | undefined {
  if (isMetadata) return METADATA_TOPIC_ID
  return (
    logDir.image?.topicIds.get(parsePartitionName(partition)?.topic ?? '') ??
    salvaged?.partitions.get(partition)?.topicId
  )
}

/** A newer snapshot is intact, or an intact log leads from an older one, or from offset 0, to this one. */
function isReplaceable({check, result: {files, scan}}: KafkaDamage): boolean {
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
