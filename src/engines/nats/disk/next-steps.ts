// The remedies for a damaged store.
import {basename, dirname, join} from 'node:path'
import type {DiskProblem, NextStep} from '../../api.ts'
import {
  atMost,
  cutOut,
  distinct,
  grouped,
  listed,
  type Remedy,
  sh,
  stepsOf,
  toSet,
  Variable,
  type Word,
} from '../../remedies.ts'
import {ACCOUNT} from '../names.ts'
import {isHarmless} from './diagnosis.ts'
import {bytesOf, checksumOf, isEncrypted, readIndex} from './side-files.ts'
import type {StoreScan} from './store-scan.ts'
import {configOf} from './stream.ts'

const GUIDE = 'https://docs.nats.io/running-a-nats-service/nats_admin/jetstream_admin/disaster_recovery'
const SUBJECTS_MAX = 8
const IF_HEALTHY = 'If the other replicas have a leader and are intact,'

export interface Stream {
  name: string
  account: string
  scan: StoreScan
  isReplicated: boolean
  /** The directory of its Raft group, if the metadata names that. */
  group?: string
}

export interface Damage extends DiskProblem {
  /** What the file belongs to. `group`: the Raft group of a consumer, or of an unknown stream. */
  of: 'metadata' | 'group' | 'stream group' | 'messages' | 'stream' | 'consumer'
  /** The directory of that. */
  dir: string
  stream?: Stream
  log?: string
}

interface Node {
  dir: string
  isClustered: boolean
  starts: boolean
  /** The streams that have no other replica. */
  unreplicated: readonly string[]
}

export const USE_ANOTHER_BACKUP: NextStep = {
  remedies: ['use-another-backup'],
  text:
    'Keep a copy of this file, but do not restore from it. Take a new backup if the stream still exists, or verify ' +
    'an older one.',
  loses: 'the messages after the backup that you restore from',
  source: GUIDE,
}

export const REMEDIES: ReadonlyArray<Remedy<Damage, Node>> = [
  {
    id: 'write-checksum',
    applies: damage => !isHarmless(damage) && isConfig(damage) && hasIntactConfig(damage),
    text: 'Write meta.sum again, since the configuration in meta.inf is intact, and start the server.',
    commands: damages => ({
      stopped: damages.map(one => sh`printf %s ${configChecksum(one)} > ${join(one.dir, 'meta.sum')}`),
    }),
    loses: 'nothing',
  },
  {
    id: 'start',
    applies: isHarmless,
    text: 'Start the server, which repairs the files of an interrupted write, and its indexes, by itself.',
    commands: () => ({}),
    loses(damages) {
      const torn = damages.filter(({problem, stream}) => problem === 'torn' && stream && !stream.isReplicated)
      if (torn.length > 0) return `${missingMessages(torn)}, which may have been acknowledged`
      return damages.some(({problem}) => problem === 'torn') ? 'no message that another replica has' : 'nothing'
    },
  },
  {
    id: 'create-stream',
    applies: damage => damage.of === 'stream' && needsConfig(damage) && !isEncrypted(damage.dir),
    text: damages =>
      `Create ${names(damages)} again, which keeps the stored messages.${inAccount(damages)}` +
      `${toSet(...streamsOf(damages).map(subjectsOf))} Restart the server once more, so that it loads the ` +
      'consumers. Then set the subjects and limits with nats stream edit; until then, removed messages may return.',
    commands: damages => ({
      stopped: streamsOf(damages).flatMap(({scan}) => removeConfig(scan.dir)),
      started: streamsOf(damages).map(
        one => sh`nats stream add ${one.name} --subjects ${subjectsOf(one)} --storage file --defaults`,
      ),
    }),
    loses: "no message, but the stream's settings",
  },
  {
    id: 'reset-metadata',
    applies: damage => damage.of === 'metadata' && !isHarmless(damage),
    replaces: 'log',
    text: 'If the other servers have a leader, remove the Raft log of the metadata, and start the server.',
    commands: ([{dir}]) => ({stopped: [sh`rm -r ${dir}`]}),
    loses: 'nothing',
  },
  {
    id: 'reset-replica',
    replaces: 'log',
    applies: damage =>
      !isHarmless(damage) &&
      (damage.of === 'group' || (damage.stream?.group !== undefined && /^(messages|stream group)$/.test(damage.of))),
    text: `${IF_HEALTHY} remove this replica's files, and start the server. It copies them from the leader.`,
    commands: damages => ({
      stopped: distinct(
        damages.flatMap(({stream, dir}) => (stream?.group ? [join(stream.scan.dir, 'msgs'), stream.group] : dir)),
      ).map(dir => sh`rm -rf ${dir}`),
    }),
    loses: 'no message that the leader has',
  },
  {
    id: 'create-consumer',
    applies: damage => damage.of === 'consumer' && needsConfig(damage),
    text: damages =>
      `Remove meta.inf and meta.sum of ${consumers(damages)}. Start the server, and create the consumer again with ` +
      'its former name and settings.',
    loses: damages =>
      damages.some(({stream}) => stream && (configOf(stream.scan.dir).retention ?? 'limits') === 'interest')
        ? 'the messages that only this consumer had not acknowledged, and possibly its position'
        : 'no message, but possibly the position of the consumer',
  },
  {
    id: 'reset-consumer',
    applies: damage => damage.of === 'consumer' && !isHarmless(damage) && !isConfig(damage),
    text: damages => `Remove the state of ${consumers(damages)}, and start the server.`,
    commands: damages => ({stopped: damages.map(({file}) => sh`rm -f ${file}`)}),
    loses: 'no message, but the position of the consumer, which may deliver acknowledged messages again',
  },
  {
    id: 'cut-out-damage',
    applies: damage => hasInvalidBytes(damage) && !damage.stream?.isReplicated,
    text:
      'Cut the damaged bytes out of the block, and start the server. Otherwise it drops the rest of the block too. ' +
      'It rebuilds index.db, after which deleted messages may return.',
    commands: (damages, node, copy) => ({
      stopped: [
        ...[...grouped(damages, ({file}) => file)].flatMap(([file, own]) => cutOut(file, own, node, copy)),
        ...distinct(damages.map(({file}) => sh`rm -f ${join(dirname(file), 'index.db')}`)),
      ],
    }),
    loses: missingMessages,
  },
  {
    id: 'start-without',
    applies: damage =>
      damage.of === 'messages' && !isHarmless(damage) && !hasInvalidBytes(damage) && !damage.stream?.isReplicated,
    text: 'If you can do without the missing messages, start the server as it is.',
    commands: () => ({}),
    loses: missingMessages,
  },
  {
    id: 'replace-server',
    replaces: 'node',
    applies: (damage, {isClustered}) =>
      isClustered &&
      damage.of === 'messages' &&
      !isHarmless(damage) &&
      Boolean(damage.stream?.isReplicated) &&
      !damage.stream?.group,
    text:
      `${IF_HEALTHY} remove this server as a peer, as a user of the system account. Then start a server with an ` +
      'empty store and a new name.',
    loses: (_, {unreplicated}) =>
      unreplicated.length > 0
        ? `the streams that have no other replica: ${listed(unreplicated)}`
        : 'no message that the other replicas have',
    source: GUIDE,
  },
  {
    id: 'restore-stream',
    replaces: 'log',
    applies: damage =>
      !isHarmless(damage) && damage.stream !== undefined && damage.of !== 'consumer' && !hasIntactConfig(damage),
    text: (damages, {isClustered}) =>
      `If ${damages.some(({stream}) => stream?.isReplicated) ? 'no replica is intact, and ' : ''}you have a ` +
      `backup of ${names(damages)}, restore it${isClustered ? ' once all servers are online' : ''}.${inAccount(damages)} Set ${listed(backupsOf(damages).map(({name}) => name))} ` +
      'to its directory, and check that with chronik wal verify first. Older releases of nats call it stream restore.',
    commands: (damages, {isClustered}) => ({
      stopped: [
        ...backupsOf(damages).map(backup => sh`test -s ${backup}/backup.json`),
        ...(isClustered ? [] : streamsOf(damages).map(({scan}) => sh`rm -r ${scan.dir}`)),
      ],
      started: streamsOf(damages).flatMap(({name}, i) => [
        ...(isClustered ? [sh`nats stream rm --force ${name}`] : []),
        sh`nats backup restore stream ${backupsOf(damages)[i]}`,
      ]),
    }),
    loses: 'the messages and acknowledgements after the backup',
    source: GUIDE,
  },
  {
    id: 'without-peers',
    replaces: 'node',
    applies: (damage, {isClustered}) =>
      isClustered && !isHarmless(damage) && damage.of !== 'consumer' && damage.stream?.isReplicated !== false,
    text: (_, {starts}) =>
      starts
        ? 'If there is neither an intact replica nor a backup, start the server as it is.'
        : 'If no server has intact metadata, start a new cluster, and restore each stream from a backup.',
    loses: (_, {starts}) =>
      starts
        ? 'the messages from each damaged byte to the end of its block, those that are missing, and any stream or ' +
          'consumer whose Raft group does not recover'
        : 'the messages after the backups, and every stream that has none',
    source: GUIDE,
  },
]

export function nextStepsOf(damages: readonly Damage[], node: Omit<Node, 'starts'>): NextStep[] {
  const starts = damages.every(({nextStart}) => nextStart?.action !== 'refuses-to-start')
  const decoded = damages.filter(({problem}) => problem !== 'undecoded')
  return stepsOf(REMEDIES, decoded, {...node, starts})
}

function isConfig({file}: Damage): boolean {
  return /\/meta\.(inf|sum)$/.test(file)
}

function needsConfig(damage: Damage): boolean {
  return !isHarmless(damage) && isConfig(damage) && !hasIntactConfig(damage)
}

/** A change of the configuration would change most digits of its checksum. */
function hasIntactConfig(damage: Damage): boolean {
  if (!isConfig(damage) || Object.keys(configOf(damage.dir)).length === 0) return false
  const stored = `${bytesOf(damage.dir, 'meta.sum')}`
  return damage.file.endsWith('.sum') || [...configChecksum(damage)].filter((c, i) => c !== stored[i]).length === 1
}

function configChecksum({dir, of, stream}: Damage): string {
  const key = of === 'consumer' ? `${stream?.name}/${basename(dir)}` : basename(dir)
  return checksumOf(key, bytesOf(dir, 'meta.inf') ?? Buffer.alloc(0))
}

/** NATS does not replace a `meta.inf` that exists. */
function removeConfig(dir: string): string[] {
  return ['meta.inf', 'meta.sum'].map(name => sh`rm -f ${join(dir, name)}`)
}

function hasInvalidBytes({of, problem, bytes}: Damage): boolean {
  return of === 'messages' && problem === 'corrupt' && Boolean(bytes)
}

function streamsOf(damages: readonly Damage[]): Stream[] {
  return distinct(damages.flatMap(({stream}) => stream ?? []))
}

function names(damages: readonly Damage[]): string {
  const all = streamsOf(damages).map(({name}) => name)
  return `the stream${all.length > 1 ? 's' : ''} ${listed(all)}`
}

function consumers(damages: readonly Damage[]): string {
  return `the consumer ${listed(damages.map(({dir}) => basename(dir)))}`
}

function inAccount(damages: readonly Damage[]): string {
  const accounts = streamsOf(damages).flatMap(({account}) => (account === ACCOUNT ? [] : account))
  return accounts.length > 0 ? ` Run nats as a user of the account ${listed(accounts)}.` : ''
}

function backupsOf(damages: readonly Damage[]): Variable[] {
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

/** Counts the sequences that no valid record has. Some of them may have been removed on purpose. */
function missingMessages(damages: readonly Damage[]): string {
  let count = 0
  const ends: string[] = []
  for (const {name, scan} of streamsOf(damages)) {
    const {gaps, tombstones, last, lastMessage} = scan.summary
    const {first = 1, last: indexed = 0} = readIndex(scan.dir).index ?? {}
    for (const gap of gaps) {
      const from = Math.max(gap.from, first)
      count += Math.max(0, gap.to - from + 1) - [...tombstones].filter(one => one >= from && one <= gap.to).length
    }
    const block = (file: string): number => Number.parseInt(basename(file), 10)
    const {file = '0', at = 0} = lastMessage?.position ?? {}
    const isAtEnd = (one: Damage): boolean =>
      one.stream?.scan === scan && (block(one.file) - block(file) || (one.at ?? Infinity) - at) > 0
    if (damages.some(isAtEnd)) {
      const known = indexed > last ? `, of which index.db has seen ${indexed - last}` : ''
      ends.push(`the messages of ${name} after sequence ${lastMessage?.sequence ?? 0}${known}`)
    }
  }
  const counted = `${atMost(count, 'message')} of ${listed(streamsOf(damages).map(({name}) => name))}`
  return [...(count > 0 || ends.length === 0 ? [counted] : []), ...ends].join(', and ')
}
