// The remedies for a damaged node.
import {basename, dirname} from 'node:path'
import {contentOf} from '../../../io/node/live-files.ts'
import type {DiskProblem, NextStep} from '../../api.ts'
import {
  atMost,
  distinct,
  doubtAbout,
  grouped,
  listed,
  type Peers,
  type Remedy,
  sh,
  stepsOf,
  toSet,
  Variable,
  type Word,
} from '../../remedies.ts'
import {METADATA_GROUP, QUEUE_PREFIX} from '../names.ts'
import {FLAGS_SUFFIX} from './feature-flags.ts'
import {filesNamed, HARD_STATES, isCoordination, WAL_NAME} from './layout.ts'
import type {Member} from './member.ts'
import {isHarmless, LOSES_CLASSIC, LOSES_STREAM, NEEDS_DELETION, STOPS_VHOST} from './next-start.ts'
import type {RaSystem} from './system.ts'
import {entriesFrom, HEADER_BYTES, hasOnlyHeaderDamage} from './wal.ts'

const DOCS = 'https://www.rabbitmq.com/docs'
const [FLAGS, OTHER_NODE] = [new Variable('FLAGS'), new Variable('OTHER_NODE')]

export interface Damage extends DiskProblem {
  /** The member of a Raft group that it affects alone. */
  member?: Member
  log?: string
}

interface Node {
  dir: string
  nodeDir: string
  name: string
  systems: readonly RaSystem[]
  peers: Peers
}

export const REMEDIES: ReadonlyArray<Remedy<Damage, Node>> = [
  {
    id: 'find-wal',
    replaces: 'node',
    applies: ({problem, file}, {systems}) => problem === 'undecoded' && systems.some(({dir}) => dir === file),
    text: 'If raft.wal_data_dir is set, copy its WAL files to this place in the copy, and verify the copy.',
    loses: 'nothing',
  },
  {
    id: 'start',
    applies: isHarmless,
    text: 'RabbitMQ repairs the files of an interrupted write by itself.',
    commands: () => ({}),
    loses: damages =>
      damages.some(({file}) => /\/(stream|msg_stores)\//.test(file))
        ? 'the last messages of the stream or classic queue, which may have been confirmed'
        : damages.some(({nextStart}) => nextStart?.action === 'truncates')
          ? 'no confirmed message, unless the disk has lost data that was fsynced'
          : 'nothing',
  },
  {
    id: 'remove-file',
    applies: ({nextStart}) => nextStart === NEEDS_DELETION || nextStart === STOPS_VHOST,
    text: 'Remove the damaged file, which RabbitMQ writes again.',
    commands: damages => ({stopped: distinct(damages.map(({file}) => sh`rm ${file}`))}),
    loses: 'nothing',
  },
  {
    id: 'copy-flags',
    applies: ({file}) => file.endsWith(FLAGS_SUFFIX),
    text: (_, {peers}) =>
      `Set FLAGS to the feature flags ${peers === 'some' ? 'of another node of the cluster' : 'of a backup, or of a new node with the same flags'}, and copy them.`,
    commands: ([{file}]) => ({stopped: [sh`cp ${FLAGS} ${file}`]}),
    loses: 'nothing',
    source: `${DOCS}/feature-flags`,
  },
  {
    id: 'write-wal-header',
    applies: ({file}) => isWal(file) && hasOnlyHeaderDamage(contentOf(file) ?? Buffer.alloc(0)),
    text: 'Write the header of the WAL again. Its records are intact.',
    commands: damages => ({stopped: distinct(damages.map(({file}) => writeHeader(file)))}),
    loses: 'nothing',
  },
  {
    id: 'replace-member',
    replaces: 'log',
    applies: (damage, {peers}) =>
      isOfQueue(damage) && !stopsNode(damage) && damage.member?.nodes().length !== 1 && peers !== 'none',
    text: damages =>
      `If a majority of the replicas of ${queues(damages)} are healthy, replace this one.` +
      toSet(...damages.flatMap(queueOf)),
    commands: (damages, {name}) => ({
      started: distinct(
        damages.flatMap(damage => {
          const [vhost, queue] = queueOf(damage)
          return ['delete_member', 'add_member'].map(
            verb => sh`rabbitmq-queues -n ${name} ${verb} -p ${vhost} ${queue} ${name}`,
          )
        }),
      ),
    }),
    loses: 'no confirmed message',
    source: `${DOCS}/quorum-queues#member-management`,
  },
  {
    id: 'replace-stream-replica',
    applies: ({nextStart}, {peers}) => nextStart === LOSES_STREAM && peers !== 'none',
    text: 'If the stream has other healthy replicas, start the node, delete its replica, and add it again.',
    loses: 'no message that another replica has',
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
          'that any other nodes have a leader, which sends the entries again.',
    commands(damages) {
      // It has been carried out only on the WAL of quorum queues.
      if (damages.some(({file}) => isCoordination(dirname(file)))) return undefined
      const truncations = [...firstBytes(damages)].flatMap(([file, at]) => [
        sh`truncate -s ${at} ${file}`,
        ...(at < HEADER_BYTES ? [writeHeader(file)] : []),
      ])
      return {stopped: truncations}
    },
    loses: (damages, {peers}) =>
      [...firstBytes(damages)].map(([file, at]) => walLoss(file, at)).join('; and ') +
      (peers === 'none' ? '' : ', unless another replica has them'),
  },
  {
    id: 'replace-node',
    replaces: 'node',
    applies: (damage, {peers}) => peers !== 'none' && isOfNode(damage),
    text: (_, {peers}) =>
      `${doubtAbout(peers, 'there are other nodes')}If the other nodes are healthy and a majority, replace this one. ` +
      'Set OTHER_NODE to the name of one of them. Afterwards, add the replicas of streams again.',
    commands: (_, {name, nodeDir}) => ({
      stopped: [sh`rabbitmqctl -n ${OTHER_NODE} forget_cluster_node ${name}`, sh`find ${nodeDir} -mindepth 1 -delete`],
      started: [
        sh`rabbitmqctl -n ${name} join_cluster ${OTHER_NODE}`,
        sh`rabbitmq-queues -n ${OTHER_NODE} grow ${name} all`,
      ],
    }),
    loses(_, {systems}) {
      const alone = systems.flatMap(({members}) => members).filter(one => one.isQueue && one.nodes().length <= 1)
      const named = alone.length > 0 ? `, such as ${listed(alone.map(member => `${queueOf({member})[1]}`))}` : ''
      return `the messages of its classic queues, and of queues and streams that have no other replica${named}`
    },
    source: `${DOCS}/clustering#resetting-nodes`,
  },
  {
    id: 'remove-terms',
    applies: (damage, {peers}) => peers === 'none' && basename(damage.file) === HARD_STATES && !isHarmless(damage),
    text: 'Remove the table of terms and votes, which a node without peers can do without.',
    commands: damages => ({stopped: distinct(damages.map(({file}) => sh`rm -f ${file}`))}),
    loses: 'no message',
  },
  {
    id: 'start-without',
    applies: damage => !isHarmless(damage) && !stopsNode(damage) && !isRepairable(damage),
    text: (damages, {peers}) =>
      `If ${peers === 'none' ? 'there is no backup that is newer' : 'neither another node nor a backup has the data'}, ` +
      `accept the loss.${damages.some(isOfQueue) ? ' Delete a queue that stays unavailable, and declare it again.' : ''}`,
    loses(damages) {
      const losses = damages.map(damage =>
        isOfQueue(damage)
          ? `up to all messages of ${queues(damages.filter(isOfQueue))}`
          : damage.nextStart === LOSES_CLASSIC || damage.nextStart === LOSES_STREAM
            ? 'up to all messages of the damaged classic queue or stream'
            : 'the entries that are missing, and up to all messages of the queues that depend on them',
      )
      return distinct(losses).join('; and ')
    },
  },
  {
    id: 'restore-backup',
    replaces: 'node',
    applies: damage => !isHarmless(damage) && !isRepairable(damage),
    text: 'If you have a backup of the data directory, restore it under the same node name.',
    loses: 'all messages and definitions since the backup',
    source: `${DOCS}/backup`,
  },
  {
    id: 'start-empty',
    replaces: 'node',
    applies: damage => stopsNode(damage) && !isRepairable(damage) && !isWal(damage.file),
    text:
      'If there is no backup, start with an empty directory, and import your definitions. chronik wal dump shows ' +
      'the start of each message that the quorum queues of the copy still have.',
    loses: 'all messages and definitions',
  },
]

export function nextStepsOf(damages: readonly Damage[], node: Pick<Node, 'dir' | 'nodeDir' | 'systems'>): NextStep[] {
  if (damages.length === 0) return []
  const members = node.systems.flatMap(system => system.members)
  const metadata = members.find(({name}) => name === METADATA_GROUP)
  // Damage may hide that a node has joined.
  const isKnown = metadata && !damages.some(one => one.file.includes('/coordination/') && hidesEntries(one))
  const hasPeers = (metadata?.nodes().length ?? 0) > 1 || members.some(member => member.nodes().length > 1)
  const peers = hasPeers ? 'some' : isKnown ? 'none' : 'unknown'
  const steps = stepsOf(REMEDIES, damages, {...node, name: basename(node.systems[0].dir), peers})
  return steps.map(step => (step.commands?.some(line => line.startsWith('#')) ? step : withStart(step)))
}

function withStart(step: NextStep): NextStep {
  return step.commands ? {...step, text: `${step.text} Then start the node.`} : step
}

function hidesEntries(damage: Damage): boolean {
  return !isHarmless(damage) && !/\.dets$/.test(damage.file)
}

function isWal(file: string): boolean {
  return WAL_NAME.test(basename(file))
}

function stopsNode({nextStart}: Damage): boolean {
  return nextStart?.action === 'refuses-to-start' || nextStart?.action === 'unknown'
}

function isRepairable({nextStart, file}: Damage): boolean {
  return nextStart === NEEDS_DELETION || nextStart === STOPS_VHOST || file.endsWith(FLAGS_SUFFIX)
}

function isOfQueue(damage: Damage): boolean {
  return damage.member?.isQueue === true && !isHarmless(damage)
}

function isOfNode(damage: Damage): boolean {
  if (isHarmless(damage) || isRepairable(damage)) return false
  return stopsNode(damage) || !(isOfQueue(damage) || [LOSES_CLASSIC, LOSES_STREAM].includes(damage.nextStart as never))
}

/** The virtual host and the name. */
function queueOf({member}: Pick<Damage, 'member'>): Word[] {
  const {name = '', config} = member ?? {}
  if (name.startsWith(QUEUE_PREFIX) && /^[ -~]*$/.test(name)) return ['/', name.slice(QUEUE_PREFIX.length)]
  return config?.parsed().queue ?? [new Variable('VHOST'), new Variable('QUEUE')]
}

function queues(damages: readonly Damage[]): string {
  const names = damages.map(one => [queueOf(one)[1]].map(name => (name instanceof Variable ? one.member?.name : name)))
  return listed(names.map(String))
}

function firstBytes(damages: readonly Damage[]): Map<string, number> {
  const byFile = [...grouped(damages, ({file}) => file)]
  return new Map(byFile.map(([file, own]) => [file, Math.min(...own.map(({at = 0}) => at))]))
}

function writeHeader(file: string): string {
  return sh`printf ${String.raw`RAWA\001`} | dd conv=notrunc of=${file}`
}

function walLoss(file: string, at: number): string {
  const bytes = contentOf(file) ?? Buffer.alloc(0)
  const count = entriesFrom(bytes, at)
  const entries = count === undefined ? 'all later entries' : atMost(count, 'entry', 'entries')
  return isCoordination(dirname(file))
    ? `${entries} of the metadata, and all messages of the queues that those declare`
    : `${entries} of the quorum queues, each a message or an acknowledgement`
}
