// The remedies for a damaged node.
import {basename, dirname} from 'node:path'
import {isWithin} from '../../../base/io/node/linked-files.ts'
import {contentOf} from '../../../base/io/node/live-files.ts'
import {distinct, groupedBy, some} from '../../../base/lists.ts'
import type {DiskProblem, Loss, NextStep} from '../../api.ts'
import {
  all,
  type Check,
  type Command,
  emptyDirectory,
  ifListed,
  isInstalled,
  isWritable,
  overwrite,
  removeFile,
  sh,
  Variable,
} from '../../remedies/commands.ts'
import {LOST_FSYNC, SECOND_FAILURE} from '../../remedies/loss.ts'
import {START_LINE} from '../../remedies/script.ts'
import {type DamagedNode, doubtAbout, filesOf, type Peers, type Remedy, stepsOf} from '../../remedies/steps.ts'
import {METADATA_GROUP, QUEUE_PREFIX} from '../names.ts'
import {
  hasMajorityWithout,
  isMember,
  MEMBERS,
  memberPattern,
  OTHER_NODE,
  othersRun,
  type Queue,
} from './cluster-checks.ts'
import {FLAGS_SUFFIX} from './feature-flags.ts'
import {filesNamed, HARD_STATES, isCoordination, WAL_NAME} from './layout.ts'
import type {Member} from './member.ts'
import {isHarmless, LOSES_CLASSIC, LOSES_STREAM, NEEDS_DELETION, STOPS_VHOST} from './next-start.ts'
import {usesMnesia} from './node-files.ts'
import type {RaSystem} from './system.ts'
import {entriesFrom, HEADER_BYTES, hasOnlyHeaderDamage} from './wal.ts'

const DOCS = 'https://www.rabbitmq.com/docs'
const FLAGS = new Variable('FLAGS')
const SET_OTHER_NODE = 'Set OTHER_NODE to the name of one of them.'

export interface RabbitmqDamage extends DiskProblem {
  /** The member of a Raft group that it affects alone. */
  member?: Member
  log?: string
}

interface Node extends DamagedNode {
  nodeDir: string
  name: string
  systems: readonly RaSystem[]
  peers: Peers
}

export const REMEDIES: ReadonlyArray<Remedy<RabbitmqDamage, Node>> = [
  {
    id: 'find-wal',
    replaces: 'node',
    applies: ({problem, file}, {systems}) => problem === 'undecoded' && systems.some(({dir}) => dir === file),
    text: 'If raft.wal_data_dir is set, copy its WAL files to this place in the copy, and verify the copy.',
    losses: [],
  },
  {
    id: 'start',
    applies: isHarmless,
    text: 'RabbitMQ repairs the files of an interrupted write by itself.',
    commands: () => ({}),
    losses: damages =>
      damages.flatMap(({file, nextStart}): Loss[] => {
        if (/\/(stream|msg_stores)\//.test(file))
          return [{kind: 'unbounded', what: 'the last messages of the stream or classic queue, even confirmed ones'}]
        return nextStart?.action === 'truncates' ? [{kind: 'none', what: 'confirmed message', unless: LOST_FSYNC}] : []
      }),
  },
  {
    id: 'remove-file',
    applies: ({nextStart}) => nextStart === NEEDS_DELETION || nextStart === STOPS_VHOST,
    text: 'Remove the damaged file, which RabbitMQ writes again.',
    commands: damages => ({stopped: filesOf(damages).map(removeFile)}),
    losses: [],
  },
  {
    id: 'copy-flags',
    applies: ({file}) => file.endsWith(FLAGS_SUFFIX),
    text([{file}], {dir, peers}) {
      const source = peers === 'some' ? 'another node of the cluster' : 'a backup, or of a new node with the same flags'
      return isWithin(file, dir)
        ? `Set FLAGS to the file with the feature flags of ${source}, and copy it.`
        : `Keep a copy of ${file} too, and replace it with the feature flags of ${source}.`
    },
    commands: ([{file}], node) => ({
      checks: [{test: sh`test ! ${FLAGS} -ef ${file}`, failure: 'FLAGS is the damaged file.'}, ...areFlagsFor(node)],
      stopped: [sh`cat ${FLAGS} > ${file}`],
      creates: [file],
    }),
    losses: [],
    source: `${DOCS}/feature-flags`,
  },
  {
    id: 'write-wal-header',
    applies: ({file}) => isWal(file) && hasOnlyHeaderDamage(contentOf(file) ?? Buffer.alloc(0)),
    text: 'Write the header of the WAL again. Its records are intact.',
    commands: damages => ({stopped: filesOf(damages).map(writeHeader)}),
    losses: [],
  },
  {
    id: 'replace-member',
    replaces: 'log',
    applies: (damage, {peers}) =>
      isOfQueue(damage) && !stopsNode(damage) && damage.member?.nodes().length !== 1 && peers !== 'none',
    text: damages =>
      `If the other replicas of ${queues(damages)} are healthy, and a majority without this one, start the node, ` +
      'delete its replica, and add it again.',
    commands(damages, {name}) {
      const members = distinct(damages.map(({member}) => member))
      const known = members.flatMap(member => queueOf(member) ?? [])
      if (known.length < members.length) return undefined
      return {
        checks: [isInstalled('rabbitmq-queues')],
        whileStarted: known.map(queue => hasMajorityWithout(name, queue)),
        started: known.map(queue => all([changeMember('delete', queue, name), changeMember('add', queue, name)])),
      }
    },
    losses: [{kind: 'none', what: 'confirmed message', unless: SECOND_FAILURE}],
    source: `${DOCS}/quorum-queues#member-management`,
  },
  {
    id: 'replace-stream-replica',
    applies: ({nextStart}, {peers}) => nextStart === LOSES_STREAM && peers !== 'none',
    text: 'If the stream has other healthy replicas, start the node, delete its replica, and add it again.',
    losses: [{kind: 'none', what: 'message that the other replicas have', unless: SECOND_FAILURE}],
    source: `${DOCS}/streams#member-management`,
  },
  {
    id: 'truncate-wal',
    applies: damage =>
      damage.at !== undefined &&
      damage.problem === 'corrupt' &&
      damage.file === filesNamed(dirname(damage.file), WAL_NAME).at(-1) &&
      !hasOnlyHeaderDamage(contentOf(damage.file) ?? Buffer.alloc(0)),
    text: (_, {peers}) =>
      peers === 'none'
        ? 'If there is no backup that is newer, truncate the WAL at the damage.'
        : `${doubtAbout(peers, 'there are other nodes')}Truncate the WAL at the damage. Before the start, make sure ` +
          'that any other nodes have a leader, which sends the entries again.' +
          (peers === 'some' ? ` ${SET_OTHER_NODE}` : ''),
    commands(damages, {name, peers}) {
      // It has been carried out only on the WAL of quorum queues.
      if (damages.some(({file}) => isCoordination(dirname(file)))) return undefined
      const truncations = [...firstBytes(damages)].flatMap(([file, at]) => [
        sh`truncate -s ${at} ${file}`,
        ...(at < HEADER_BYTES ? [writeHeader(file)] : []),
      ])
      return {whileStopped: peers === 'some' ? othersRun(name, 'majority') : [], stopped: truncations}
    },
    losses: (damages, {peers}) =>
      [...firstBytes(damages)]
        .flatMap(([file, at]) => walLosses(file, at))
        .map(loss =>
          peers === 'none' ? loss : {...loss, unless: 'a leader has them, and lasts until it has sent them'},
        ),
  },
  {
    id: 'replace-node',
    replaces: 'node',
    applies: (damage, {peers}) => peers !== 'none' && isOfNode(damage),
    text: (_, {peers}) =>
      `${doubtAbout(peers, 'there are other nodes')}If the other nodes are healthy and a majority, replace this one. ` +
      `${SET_OTHER_NODE} If raft.wal_data_dir is set, empty that directory too. The commands ` +
      'add the replicas of the quorum queues that these files name. Afterwards, add those of streams, and any others.',
    commands: (_, node) => ({
      checks: [isInstalled('rabbitmqctl'), isInstalled('rabbitmq-queues'), isWritable(node.nodeDir)],
      whileStopped: othersRun(node.name, 'all'),
      atFirst: [isMember(node.name)],
      stopped: [ifListed(MEMBERS, memberPattern(node.name), true, forget(node.name)), emptyDirectory(node.nodeDir)],
      started: [
        sh`rabbitmqctl -n ${node.name} join_cluster ${OTHER_NODE}`,
        ...queueMembers(node)
          .filter(member => member.nodes().length > 1)
          .flatMap(member => queueOf(member) ?? [])
          .map(queue => changeMember('add', queue, node.name)),
      ],
    }),
    losses(_, node) {
      const atRisk = queueMembers(node).filter(member => member.nodes().length <= 2)
      const named = atRisk.length > 0 ? `, such as ${some(atRisk.map(nameOf))}` : ''
      return [
        {kind: 'unbounded', what: 'the messages of its classic queues'},
        {kind: 'unbounded', what: `those of queues and streams without a majority on other nodes${named}`},
        {kind: 'none', what: 'confirmed message', unless: SECOND_FAILURE},
      ]
    },
    source: `${DOCS}/clustering#resetting-nodes`,
  },
  {
    id: 'remove-terms',
    applies: (damage, {peers}) => peers === 'none' && basename(damage.file) === HARD_STATES && !isHarmless(damage),
    text: 'Remove the table of terms and votes, which a node without peers can do without.',
    commands: damages => ({stopped: filesOf(damages).map(removeFile)}),
    losses: [{kind: 'none', what: 'message'}],
  },
  {
    id: 'start-without',
    applies: damage => !isHarmless(damage) && !stopsNode(damage) && !isRepairable(damage),
    text: (damages, {peers}) =>
      `If ${peers === 'none' ? 'there is no backup that is newer' : 'neither another node nor a backup has the data'}, ` +
      `accept the loss.${damages.some(isOfQueue) ? ' Delete a queue that stays unavailable, and declare it again.' : ''}`,
    losses: damages =>
      damages.map((damage): Loss => {
        if (isOfQueue(damage))
          return {kind: 'unbounded', what: `up to all messages of ${queues(damages.filter(isOfQueue))}`}
        if (damage.nextStart === LOSES_CLASSIC || damage.nextStart === LOSES_STREAM)
          return {kind: 'unbounded', what: 'up to all messages of the damaged classic queue or stream'}
        return {
          kind: 'unbounded',
          what: 'the missing entries, and up to all messages of the queues that depend on them',
        }
      }),
  },
  {
    id: 'restore-backup',
    replaces: 'node',
    applies: damage => !isHarmless(damage) && !isRepairable(damage),
    text: 'If you have a backup of the data directory, restore it under the same node name.',
    losses: [{kind: 'since-backup', what: 'all messages and definitions'}],
    source: `${DOCS}/backup`,
  },
  {
    id: 'start-empty',
    replaces: 'node',
    applies: damage => stopsNode(damage) && !isRepairable(damage) && !isWal(damage.file),
    text:
      'If there is no backup, start with an empty directory, and import your definitions. chronik wal dump shows ' +
      'the start of each message that the quorum queues of the copy still have.',
    losses: [{kind: 'unbounded', what: 'all messages and definitions'}],
  },
]

export function nextStepsOf(
  damages: readonly RabbitmqDamage[],
  node: Pick<Node, 'dir' | 'nodeDir' | 'systems'>,
): NextStep[] {
  if (damages.length === 0) return []
  const members = node.systems.flatMap(system => system.members)
  const metadata = members.find(({name}) => name === METADATA_GROUP)
  // Damage may hide that a node has joined.
  const isKnown = metadata && !damages.some(one => one.file.includes('/coordination/') && hidesEntries(one))
  const hasPeers = (metadata?.nodes().length ?? 0) > 1 || members.some(member => member.nodes().length > 1)
  const peers = hasPeers ? 'some' : isKnown ? 'none' : 'unknown'
  const steps = stepsOf(REMEDIES, damages, {
    ...node,
    broker: {name: 'beam'},
    name: basename(node.systems[0].dir),
    peers,
  })
  return steps.map(step => (step.commands?.includes(START_LINE) ? step : withStart(step)))
}

function withStart(step: NextStep): NextStep {
  return step.commands ? {...step, text: `${step.text} Then start the node.`} : step
}

function hidesEntries(damage: RabbitmqDamage): boolean {
  return !isHarmless(damage) && !/\.dets$/.test(damage.file)
}

function isWal(file: string): boolean {
  return WAL_NAME.test(basename(file))
}

function stopsNode({nextStart}: RabbitmqDamage): boolean {
  return nextStart?.action === 'refuses-to-start' || nextStart?.action === 'unknown'
}

function isRepairable({nextStart, file}: RabbitmqDamage): boolean {
  return nextStart === NEEDS_DELETION || nextStart === STOPS_VHOST || file.endsWith(FLAGS_SUFFIX)
}

function isOfQueue(damage: RabbitmqDamage): boolean {
  return damage.member?.isQueue === true && !isHarmless(damage)
}

function isOfNode(damage: RabbitmqDamage): boolean {
  if (isHarmless(damage) || isRepairable(damage)) return false
  return stopsNode(damage) || !(isOfQueue(damage) || [LOSES_CLASSIC, LOSES_STREAM].includes(damage.nextStart as never))
}

function queueMembers({systems}: Node): Member[] {
  return systems.flatMap(({members}) => members).filter(({isQueue}) => isQueue)
}

/** Undefined if the files do not show the queue's name. */
function queueOf(member: Member | undefined): Queue | undefined {
  const {name: own = '', config} = member ?? {}
  if (own.startsWith(QUEUE_PREFIX) && /^[ -~]*$/.test(own)) return {vhost: '/', name: own.slice(QUEUE_PREFIX.length)}
  const [vhost, name] = config?.parsed().queue ?? []
  return vhost === undefined || name === undefined ? undefined : {vhost, name}
}

function nameOf(member: Member): string {
  return queueOf(member)?.name ?? member.name
}

function queues(damages: readonly RabbitmqDamage[]): string {
  return some(distinct(damages.flatMap(({member}) => member ?? [])).map(nameOf))
}

function forget(node: string): Command {
  return sh`rabbitmqctl -n ${OTHER_NODE} forget_cluster_node ${node}`
}

/** Both succeed if there is nothing to do, as does `join_cluster`. */
function changeMember(verb: 'add' | 'delete', {vhost, name}: Queue, node: string): Command {
  return sh`rabbitmq-queues -n ${node} ${verb}_member -p ${vhost} ${name} ${node}`
}

/** With the flag of the other metadata store, RabbitMQ would start as a new node. */
function areFlagsFor({nodeDir}: Node): Check[] {
  const hasKhepri = sh`grep -qw khepri_db ${FLAGS}`
  return [
    {
      test: sh`grep -q '^\\[' ${FLAGS} && grep -qw quorum_queue ${FLAGS}`,
      failure: 'FLAGS is not a list of feature flags.',
    },
    usesMnesia(nodeDir)
      ? {test: sh`! ${hasKhepri}`, failure: 'This node uses Mnesia, but FLAGS has khepri_db.'}
      : {test: hasKhepri, failure: 'This node uses Khepri, but FLAGS lacks khepri_db.'},
  ]
}

function firstBytes(damages: readonly RabbitmqDamage[]): Map<string, number> {
  const byFile = [...groupedBy(damages, ({file}) => file)]
  return new Map(byFile.map(([file, own]) => [file, Math.min(...own.map(({at = 0}) => at))]))
}

function writeHeader(file: string): Command {
  return overwrite(file, 0, Buffer.from('RAWA\x01'))
}

/** An entry of a quorum queue is a message or an acknowledgement. */
function walLosses(file: string, at: number): Loss[] {
  const atMost = entriesFrom(contentOf(file) ?? Buffer.alloc(0), at)
  const isMetadata = isCoordination(dirname(file))
  const log = isMetadata ? 'the metadata' : 'the quorum queues'
  const entries: Loss =
    atMost === undefined
      ? {kind: 'unbounded', what: `all later entries of ${log}`}
      : {kind: 'bounded', atMost, unit: 'entry', log}
  return isMetadata ? [entries, {kind: 'unbounded', what: 'all messages of the queues that those declare'}] : [entries]
}
