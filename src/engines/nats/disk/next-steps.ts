// The remedies for a damaged store.
import {basename, dirname, join} from 'node:path'
import {distinct, groupedBy, some} from '../../../base/lists.ts'
import type {DiskProblem, Loss, NextStep} from '../../api.ts'
import {
  all,
  type Check,
  type Command,
  cutOut,
  hasCommand,
  ifListed,
  isInstalled,
  octal,
  removeFile,
  removeTree,
  sh,
  toSet,
  Variable,
  type Word,
} from '../../remedies/commands.ts'
import {SECOND_FAILURE, stated} from '../../remedies/loss.ts'
import {type DamagedNode, doubtAbout, type Peers, type Remedy, stepsOf} from '../../remedies/steps.ts'
import {ACCOUNT} from '../names.ts'
import {HAS_METADATA_LEADER, hasLeader, hasNoOfflineReplica, NATS, NATS_URL, STREAM_NAMES} from './cluster-checks.ts'
import {checksumKeyOf, hasFixedStart, INITIAL_STATE} from './consumer.ts'
import {isHarmless} from './diagnosis.ts'
import {missingFrom} from './losses.ts'
import {bytesOf, checksumOf, isEncrypted} from './side-files.ts'
import type {StoreScan} from './store-scan.ts'
import {configOf, mayNeedInterest} from './stream.ts'
import {FROM_LEADER} from './stream-files.ts'

const GUIDE = 'https://docs.nats.io/running-a-nats-service/nats_admin/jetstream_admin/disaster_recovery'
const SUBJECTS_MAX = 8
const IF_HEALTHY = 'If the other replicas have a leader, and are intact and current,'
const SET_OTHER_URL = ' Set NATS_URL to another server.'
const BUCKET_SETTINGS =
  " A key-value bucket works only with the subjects '$KV.BUCKET.>', --allow-rollup, and its history of at most 64 as " +
  '--max-msgs-per-subject.'
const NO_MESSAGE: Loss = {kind: 'none', what: 'message'}
const KEPT_BY_REPLICAS: Loss = {kind: 'none', what: 'message that another replica has', unless: SECOND_FAILURE}

export interface Stream {
  name: string
  account: string
  scan: StoreScan
  peers: Peers
  /** The directory of its Raft group, if the metadata names that. */
  group?: string
}

export interface NatsDamage extends DiskProblem {
  /** What the file belongs to. `group`: the Raft group of a consumer, or of an unknown stream. */
  of: 'metadata' | 'group' | 'stream group' | 'messages' | 'stream' | 'consumer'
  /** The directory of that. */
  dir: string
  stream?: Stream
  log?: string
}

interface Node extends DamagedNode {
  isClustered: boolean
  starts: boolean
  /** The streams that have no other replica, or for which the files show none. */
  unreplicated: readonly string[]
  /** The names of the others. */
  replicated: readonly string[]
}

export const USE_ANOTHER_BACKUP: NextStep = {
  remedies: ['use-another-backup'],
  text:
    'Keep a copy of this file, but do not restore from it. Take a new backup if the stream still exists, or verify ' +
    'an older one.',
  ...stated([{kind: 'since-backup', what: 'the messages'}]),
  source: GUIDE,
}

export const REMEDIES: ReadonlyArray<Remedy<NatsDamage, Node>> = [
  {
    id: 'write-checksum',
    applies: damage => !isHarmless(damage) && isConfig(damage) && hasIntactConfig(damage),
    text: 'Write meta.sum again, since the configuration in meta.inf is intact, and start the server.',
    commands: damages => ({
      stopped: damages.map(one => sh`printf %s ${configChecksum(one)} > ${join(one.dir, 'meta.sum')}`),
      creates: damages.map(({dir}) => join(dir, 'meta.sum')),
      dependsOn: damages.map(({dir}) => join(dir, 'meta.inf')),
    }),
    losses: damages =>
      damages.some(({file}) => file.endsWith('.sum'))
        ? [{...NO_MESSAGE, unless: 'meta.inf has changed too: read its limits first'}]
        : [],
  },
  {
    id: 'start',
    applies: isHarmless,
    text: 'Start the server. It repairs interrupted writes and indexes, and gets what a replica lacks from its leader.',
    commands: () => ({}),
    losses(damages) {
      const alone = damages.filter(
        ({problem, of, stream}) => problem === 'torn' && of === 'messages' && stream?.peers !== 'some',
      )
      const needsLeader = (damage: NatsDamage): boolean => damage.problem === 'torn' || damage.nextStart === FROM_LEADER
      const isFetched = damages.some(damage => needsLeader(damage) && !alone.includes(damage))
      return [...missingMessages(alone), ...(isFetched ? [KEPT_BY_REPLICAS] : [])]
    },
  },
  {
    id: 'create-stream',
    applies: damage => damage.of === 'stream' && needsConfig(damage) && !isEncrypted(damage.dir),
    text: damages =>
      `Create ${names(damages)} again, which keeps the stored messages.${inAccount(damages)}` +
      `${toSet(NATS_URL, ...streamsOf(damages).map(subjectsOf))} Restart the server once more, so that it loads the ` +
      'consumers. Then set the subjects and limits with nats stream edit; until then, removed messages may return.' +
      (streamsOf(damages).some(({name}) => name.startsWith('KV_')) ? BUCKET_SETTINGS : ''),
    commands(damages) {
      const streams = streamsOf(damages)
      const withoutSubjects = streams.filter(stream => subjectsOf(stream) instanceof Variable)
      // One variable cannot name the subjects of two streams.
      if (!areInOneAccount(streams) || withoutSubjects.length > 1) return undefined
      return {
        checks: [isInstalled('nats')],
        whileStarted: HAS_METADATA_LEADER,
        stopped: streams.flatMap(({scan}) => removeConfig(scan.dir)),
        // It succeeds if the stream exists with this configuration.
        started: streams.map(
          one => sh`${NATS} stream add ${one.name} \t--subjects ${subjectsOf(one)} --storage file --defaults`,
        ),
      }
    },
    losses: [NO_MESSAGE, {kind: 'state', what: "the stream's settings, including its retention policy"}],
  },
  {
    id: 'reset-metadata',
    applies: damage => damage.of === 'metadata' && !isHarmless(damage),
    replaces: 'log',
    text:
      'If the other servers have a leader and are current, remove the Raft log of the metadata, and start the ' +
      `server.${SET_OTHER_URL}`,
    commands: ([{dir}]) => ({whileStopped: HAS_METADATA_LEADER, stopped: [removeTree(dir)]}),
    losses: [{kind: 'none', what: 'stream or consumer', unless: SECOND_FAILURE}],
  },
  {
    id: 'reset-replica',
    replaces: 'log',
    applies: damage =>
      !isHarmless(damage) &&
      (damage.of === 'group' || (damage.stream?.group !== undefined && /^(messages|stream group)$/.test(damage.of))),
    text: damages =>
      `${IF_HEALTHY} remove this replica's files, and start the server. It copies them from the leader.` +
      `${SET_OTHER_URL}${inAccount(damages)}`,
    commands(damages, {replicated}) {
      if (streamsOf(damages).length > 0 && !areInOneAccount(streamsOf(damages))) return undefined
      // The files do not show which stream the group of a consumer belongs to.
      const leaders = damages.map(({stream, dir}) =>
        stream?.group ? hasLeader(basename(stream.group), [stream.name]) : hasLeader(basename(dir), replicated),
      )
      const dirs = damages.flatMap(({stream, dir}) =>
        stream?.group ? [stream.group, join(stream.scan.dir, 'msgs')] : dir,
      )
      return {whileStopped: [...HAS_METADATA_LEADER, ...leaders], stopped: distinct(dirs).map(removeTree)}
    },
    losses: [KEPT_BY_REPLICAS],
  },
  {
    id: 'create-consumer',
    applies: damage => damage.of === 'consumer' && needsConfig(damage),
    text: damages =>
      `Remove meta.inf, meta.sum and any meta.key of ${consumers(damages)}. Start the server, and create the consumer again with ` +
      'its former name and settings.',
    losses: damages => [
      damages.some(({stream}) => stream && mayNeedInterest(stream.scan.dir))
        ? {kind: 'unbounded', what: 'the messages that only this consumer had not acknowledged'}
        : NO_MESSAGE,
      {kind: 'state', what: "possibly the consumer's position, and then any backlog that its deliver policy skips"},
    ],
  },
  {
    id: 'reset-consumer',
    applies: damage => damage.of === 'consumer' && !isHarmless(damage) && !isConfig(damage),
    text(damages) {
      const byAction = groupedBy(damages, resetOf)
      const sentences = {
        remove: (which: string) => `Remove the state of ${which}.`,
        write: (which: string) => `Write an initial state for ${which}, whose deliver policy may skip its backlog.`,
        none: (which: string) => `NATS writes a new state for ${which}.`,
      }
      return `${[...byAction].map(([action, own]) => sentences[action](consumers(own))).join(' ')} Start the server.`
    },
    commands(damages) {
      const files = (action: Reset): string[] => damages.filter(one => resetOf(one) === action).map(({file}) => file)
      const writes = files('write').map(file => sh`printf ${octal(INITIAL_STATE)} > ${file}`)
      return {stopped: [...files('remove').map(removeFile), ...writes], creates: files('write')}
    },
    losses: damages =>
      damages.flatMap((damage): Loss[] => {
        const which = consumers([damage])
        if (resetOf(damage) === 'none' && !hasFixedStart(damage.dir))
          return [
            {kind: 'unbounded', what: `the backlog of ${which}, if its deliver policy starts at new or last messages`},
          ]
        return [
          NO_MESSAGE,
          {kind: 'state', what: `the position of ${which}, which may deliver any stored message again`},
        ]
      }),
  },
  {
    id: 'cut-out-damage',
    applies: damage => hasInvalidBytes(damage) && damage.stream?.peers === 'none',
    text:
      'Cut the damaged bytes out of the block, and start the server. Otherwise it drops the rest of the block too. ' +
      'It rebuilds index.db, after which deleted messages may return.',
    commands: (damages, {dir}) => ({
      stopped: [
        ...[...groupedBy(damages, ({file}) => file)].flatMap(([file, own]) => cutOut(file, own, dir)),
        ...distinct(damages.map(({file}) => join(dirname(file), 'index.db'))).map(removeFile),
      ],
    }),
    losses: missingMessages,
  },
  {
    id: 'start-without',
    applies: damage =>
      damage.of === 'messages' && !isHarmless(damage) && !hasInvalidBytes(damage) && damage.stream?.peers === 'none',
    text: 'If you can do without the missing messages, start the server as it is.',
    commands: () => ({}),
    losses: missingMessages,
  },
  {
    id: 'replace-server',
    replaces: 'node',
    applies: (damage, {isClustered}) =>
      isClustered &&
      damage.of === 'messages' &&
      !isHarmless(damage) &&
      damage.stream?.peers !== 'none' &&
      !damage.stream?.group,
    text: damages =>
      doubtAbout(
        damages.some(({stream}) => stream?.peers === 'unknown') ? 'unknown' : 'some',
        'there are other replicas',
      ) +
      `${IF_HEALTHY} remove this server as a peer, as a user of the system account. Then start a server with an ` +
      'empty store and a new name.',
    losses(_, {unreplicated}) {
      const named = unreplicated.length > 0 ? `, such as ${some(unreplicated)}` : ''
      return [
        {kind: 'unbounded', what: `all streams and consumers that have no other replica${named}`},
        KEPT_BY_REPLICAS,
      ]
    },
    source: GUIDE,
  },
  {
    id: 'restore-stream',
    replaces: 'log',
    applies: damage =>
      !isHarmless(damage) && damage.stream !== undefined && damage.of !== 'consumer' && !hasIntactConfig(damage),
    text(damages, {isClustered}) {
      const hasReplicas = damages.some(({stream}) => stream?.peers !== 'none')
      const variables = [...backupsOf(damages), NATS_URL]
      return (
        `If ${hasReplicas ? 'no replica is intact, and ' : ''}you have a backup of ${names(damages)}, restore it` +
        `${isClustered ? ' once all servers are online' : ''}.` +
        (hasReplicas
          ? ' That deletes the stream on every server, so first copy the directories of the others too.'
          : '') +
        `${inAccount(damages)}${toSet(...variables)} A backup is a directory. The commands need nats 0.5 or later.`
      )
    },
    commands(damages, {isClustered}) {
      const streams = streamsOf(damages)
      const backups = backupsOf(damages)
      if (!areInOneAccount(streams)) return undefined
      return {
        checks: [
          ...hasCommand('nats', 'backup restore stream', 'nats backup restore stream'),
          isInstalled('chronik'),
          ...streams.flatMap(({name}, i) => isBackupOf(name, backups[i])),
        ],
        whileStarted: [
          ...HAS_METADATA_LEADER,
          ...(isClustered ? streams.map(({name}) => hasNoOfflineReplica(name)) : []),
        ],
        stopped: isClustered ? [] : streams.map(({scan}) => removeTree(scan.dir)),
        started: streams.map(({name}, i) =>
          all([
            ifListed(STREAM_NAMES, sh`-xF -e ${name}`, true, sh`${NATS} stream rm --force ${name}`),
            sh`${NATS} backup restore stream ${backups[i]}`,
          ]),
        ),
      }
    },
    losses: [
      {kind: 'since-backup', what: 'the messages and acknowledgements'},
      {kind: 'state', what: 'the consumers that the backup lacks'},
    ],
    source: GUIDE,
  },
  {
    id: 'without-peers',
    replaces: 'node',
    applies: (damage, {isClustered}) =>
      isClustered && !isHarmless(damage) && damage.of !== 'consumer' && damage.stream?.peers !== 'none',
    text: (_, {starts}) =>
      starts
        ? 'If there is neither an intact replica nor a backup, start the server as it is.'
        : 'If no server has intact metadata, start a new cluster, and restore each stream from a backup.',
    losses: (_, {starts}) =>
      starts
        ? [
            {kind: 'unbounded', what: 'the missing messages, and those from each damaged byte to the end of its block'},
            {kind: 'unbounded', what: 'any stream or consumer whose Raft group does not recover'},
          ]
        : [
            {kind: 'since-backup', what: 'the messages'},
            {kind: 'unbounded', what: 'every stream that has no backup'},
          ],
    source: GUIDE,
  },
]

export function nextStepsOf(damages: readonly NatsDamage[], node: Omit<Node, 'starts'>): NextStep[] {
  const starts = damages.every(({nextStart}) => nextStart?.action !== 'refuses-to-start')
  const decoded = damages.filter(({problem}) => problem !== 'undecoded')
  return stepsOf(REMEDIES, decoded, {...node, starts})
}

function isConfig({file}: NatsDamage): boolean {
  return /\/meta\.(inf|sum|key)$/.test(file)
}

function needsConfig(damage: NatsDamage): boolean {
  return !isHarmless(damage) && isConfig(damage) && !hasIntactConfig(damage)
}

/** A change of the configuration would change most digits of its checksum. */
function hasIntactConfig(damage: NatsDamage): boolean {
  if (!isConfig(damage) || Object.keys(configOf(damage.dir)).length === 0) return false
  const stored = `${bytesOf(damage.dir, 'meta.sum')}`
  return damage.file.endsWith('.sum') || [...configChecksum(damage)].filter((c, i) => c !== stored[i]).length === 1
}

function configChecksum({dir, of}: NatsDamage): string {
  const key = of === 'consumer' ? checksumKeyOf(dir) : basename(dir)
  return checksumOf(key, bytesOf(dir, 'meta.inf') ?? Buffer.alloc(0))
}

/** NATS does not replace a `meta.inf` that exists. */
function removeConfig(dir: string): Command[] {
  return ['meta.inf', 'meta.sum'].filter(name => bytesOf(dir, name)).map(name => removeFile(join(dir, name)))
}

type Reset = 'remove' | 'write' | 'none'

/** What makes a consumer with a lost state start no later than it did at first. */
function resetOf({dir, problem}: NatsDamage): Reset {
  if (isEncrypted(dir)) return 'none'
  if (!hasFixedStart(dir)) return 'write'
  return problem === 'corrupt' ? 'remove' : 'none'
}

/** The first name in `backup.json` is that of the stream. */
function isBackupOf(stream: string, backup: Variable): Check[] {
  const firstName = sh`grep -o '"name": *"[^"]*"' ${backup}/backup.json | head -n 1`
  return [
    {test: sh`${firstName} |\n  grep -qF ${`"${stream}"`}`, failure: `${backup.name} is not a backup of ${stream}.`},
    {
      test: sh`chronik wal verify ${backup}/ > /dev/null`,
      failure: `chronik wal verify does not accept ${backup.name}.`,
    },
  ]
}

/** The commands of a step all run as the same user. */
function areInOneAccount(streams: readonly Stream[]): boolean {
  return distinct(streams.map(({account}) => account)).length === 1
}

function hasInvalidBytes({of, file, problem, bytes}: NatsDamage): boolean {
  return of === 'messages' && file.endsWith('.blk') && problem === 'corrupt' && Boolean(bytes)
}

function streamsOf(damages: readonly NatsDamage[]): Stream[] {
  return distinct(damages.flatMap(({stream}) => stream ?? []))
}

function names(damages: readonly NatsDamage[]): string {
  const all = streamsOf(damages).map(({name}) => name)
  return `the stream${all.length > 1 ? 's' : ''} ${some(all, Infinity)}`
}

function consumers(damages: readonly NatsDamage[]): string {
  return `the consumer ${some(distinct(damages.map(({dir}) => basename(dir))))}`
}

function inAccount(damages: readonly NatsDamage[]): string {
  const accounts = streamsOf(damages).flatMap(({account}) => (account === ACCOUNT ? [] : account))
  return accounts.length > 0 ? ` Run nats as a user of the account ${some(distinct(accounts))}.` : ''
}

function backupsOf(damages: readonly NatsDamage[]): Variable[] {
  return streamsOf(damages).map((_, i, all) => new Variable(all.length > 1 ? `BACKUP${i + 1}` : 'BACKUP'))
}

/** Those of the stored messages, or else their common prefix. */
function subjectsOf({scan}: Stream): Word {
  const subjects = new Set<string>()
  let prefix: string[] | undefined
  for (const message of scan.messages()) {
    if ('problem' in message || message.deleted) continue
    if (subjects.size <= SUBJECTS_MAX) subjects.add(message.subject)
    const tokens = message.subject.split('.').slice(0, -1)
    const differs = prefix?.findIndex((token, i) => token !== tokens[i]) ?? -1
    prefix = differs < 0 ? (prefix ?? tokens) : tokens.slice(0, differs)
  }
  if (subjects.size > 0 && subjects.size <= SUBJECTS_MAX) return [...subjects].sort().join()
  return prefix?.length ? `${prefix.join('.')}.>` : new Variable('SUBJECTS')
}

function missingMessages(damages: readonly NatsDamage[]): Loss[] {
  return streamsOf(damages).flatMap(stream => {
    const own = damages.filter(damage => damage.stream === stream)
    return missingFrom(stream.name, stream.scan, own)
  })
}
