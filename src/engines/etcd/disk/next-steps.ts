// The remedies for a damaged member.
import {basename, dirname, join} from 'node:path'
import {linkedFiles} from '../../../base/io/node/linked-files.ts'
import type {DiskProblem, Loss, NextStep} from '../../api.ts'
import {
  type Check,
  type Command,
  type Commands,
  emptyDirectory,
  hasCommand,
  ifListed,
  inCopy,
  isInstalled,
  isWritable,
  removeFile,
  removeTree,
  sh,
  toSet,
  Variable,
  type Word,
} from '../../remedies/commands.ts'
import {LOST_FSYNC, stated} from '../../remedies/loss.ts'
import {doubtAbout, type Peers, type Remedy, stepsOf, VERIFY_WHOLE} from '../../remedies/steps.ts'
import type {Member} from './member.ts'
import {surveyWal, type WalSurvey} from './survey.ts'

const GUIDE = 'https://etcd.io/docs/v3.6/op-guide'
const RECOVERY = `${GUIDE}/recovery/`
/** The guide's number, which covers a week of 1,500 writes a second. */
const REVISION_BUMP = 1_000_000_000
const BACKUP = new Variable('BACKUP')
const ENDPOINTS = new Variable('ENDPOINTS')
const ETCDCTL = sh`etcdctl --endpoints ${ENDPOINTS}`
/** Each line has the ID, status, name, peer URLs and client URLs. */
const MEMBER_LIST = sh`${ETCDCTL} member list -w simple`
/** The first WAL segment, which is preallocated. */
const NEW_WAL_KIB = 65_536
const OLD_REVISIONS: Loss = {kind: 'state', what: 'the older revisions, which are compacted'}
const NO_FSYNCED_WRITE: Loss = {kind: 'none', what: 'acknowledged write', unless: LOST_FSYNC}
const SINCE_BACKUP: Loss = {kind: 'since-backup', what: 'every write'}

export interface Findings {
  member: Member
  problems: readonly DiskProblem[]
  /** What the database has applied, if it is undamaged. */
  intactIndex?: number
  /** The problems that remain without these WAL segments or snapshot files. */
  problemsWithout(files: readonly string[]): readonly DiskProblem[]
}

interface Node extends Findings, WalSurvey {
  dir: string
  memberDir: string
  peers: Peers
  starts: boolean
  id: Word
  name: Word
  urls: Word
  /** The value of `--initial-cluster`. */
  cluster: Word
}

export const USE_ANOTHER_COPY: NextStep = {
  remedies: ['use-another-copy'],
  text:
    'Keep a copy of this file, but do not restore from it. If the cluster still has a quorum, take a new backup. ' +
    'Otherwise, verify the directory of each member, or an older backup.',
  ...stated([SINCE_BACKUP]),
  source: RECOVERY,
}

export const REMEDIES: ReadonlyArray<Remedy<DiskProblem, Node>> = [
  {
    id: 'find-wal',
    replaces: 'node',
    applies: (_, {member}) => member.segments.length === 0,
    text: 'If etcd runs with --wal-dir, make member/wal a symbolic link to that directory, and verify again.',
    losses: [],
  },
  {
    id: 'start',
    applies: (problem, {starts}) => isHarmless(problem) || (starts && isUnproven(problem)),
    text: (problems, {problems: all}) =>
      problems.length < all.length
        ? 'etcd repairs or ignores the other files by itself.'
        : problems.every(isHarmless)
          ? 'Start etcd, which repairs or ignores these files by itself.'
          : 'A crash can leave these files. Start etcd, and go on only if it panics or does not join.',
    commands: () => ({}),
    losses: problems =>
      problems.flatMap(({file, loss, nextStart}): Loss[] => {
        if (loss) return [{kind: 'unbounded', what: `the writes that only ${basename(file)} still has`}]
        return isWal(file) && nextStart?.action !== 'repairs' ? [NO_FSYNCED_WRITE] : []
      }),
  },
  {
    id: 'remove-old-segments',
    replaces: 'node',
    applies: (problem, node) => problem === node.problems.find(isWalDamage) && oldSegments(node).length > 0,
    text: 'Remove the oldest WAL segments, and start etcd. A snapshot covers them, and the damage is only there.',
    commands: (_, node) => ({stopped: oldSegments(node).map(removeFile)}),
    losses: [],
  },
  {
    id: 'remove-newer-snapshots',
    replaces: 'node',
    applies: ({file}, node) => file === node.member.database?.file && newerSnapshots(node).length > 0,
    text:
      'Remove the snapshot files that are newer than the database, and start etcd. It applies the WAL again, which ' +
      'has every entry that the database lacks.',
    commands(_, node) {
      const newer = newerSnapshots(node)
      return {stopped: newer.map(removeFile), dependsOn: [...newer, ...node.member.segments]}
    },
    losses: (_, {problems}) => (problems.some(({file}) => isWal(file)) ? [NO_FSYNCED_WRITE] : []),
  },
  {
    id: 'rebuild-database',
    replaces: 'node',
    applies: ({file}, {member, problems, hasEnd}) =>
      file === member.database?.file &&
      member.segments.length > 0 &&
      member.skipped.length === 0 &&
      canStartFromFirstEntry(member) &&
      problems.some(one => one.file === file && !isHarmless(one)) &&
      problems.every(one => one.file === file || isHarmless(one)) &&
      (hasEnd || member.database.consistentIndex > 0),
    text: (_, {member}) =>
      `Remove the database${member.snapshotFiles.length > 0 ? ' and the snapshot files' : ''}, and start etcd. It ` +
      'applies the WAL again, which has every entry from the first.',
    commands(_, {member: {database, segments, snapshotFiles}}) {
      const snapshots = snapshotFiles.map(({file}) => file)
      return {stopped: [database?.file ?? '', ...snapshots].map(removeFile), dependsOn: [...snapshots, ...segments]}
    },
    losses: (_, {problems}) => (problems.some(({file}) => isWal(file)) ? [NO_FSYNCED_WRITE] : []),
  },
  {
    id: 'replace-member',
    replaces: 'node',
    // The other one of two members has no quorum.
    applies: (problem, {peers, members}) => !isHarmless(problem) && peers !== 'none' && members?.size !== 2,
    text: (_, node) =>
      `${doubtAbout(node.peers, 'there are other members')}If all other members are healthy, replace this one. ` +
      `Set ENDPOINTS to their client URLs.${toSet(node.id, node.name, node.urls)}` +
      `${ifOwnWalDir(node, 'empty that directory too')} Then start etcd with the variables that \`member add\` ` +
      'prints, above all --initial-cluster-state=existing.',
    commands: (_, node) => ({
      checks: [isInstalled('etcdctl'), ...dataDirs(node).map(isWritable)],
      whileStopped: [...isOwnCluster(node), othersAreHealthy(node)],
      atFirst: [isListedMember(node)],
      stopped: [
        ifListed(MEMBER_LIST, sh`-e ^${node.id},`, true, sh`${ETCDCTL} member remove ${node.id}`),
        ifListed(MEMBER_LIST, sh`-F -e ', '${node.urls},`, false, addMember(node)),
        ...dataDirs(node).map(emptyDirectory),
      ],
    }),
    // The other members commit the removal, so a majority of them have all earlier entries.
    losses: [{kind: 'none', what: 'committed write'}],
    source: `${GUIDE}/data_corruption/`,
  },
  {
    id: 'truncate-wal',
    replaces: 'node',
    applies: (problem, {member: {wal}, problems, peers, intactIndex = Infinity}) =>
      peers === 'none' &&
      isWalDamage(problem) &&
      problem.file === wal.damage?.file &&
      wal.memberId !== undefined &&
      wal.gaps.every(({to}) => to <= intactIndex) &&
      wal.lastIndex > intactIndex &&
      problems.every(one => isWal(one.file) || isHarmless(one)),
    text: 'Truncate the WAL at the damage, and start etcd. The entries before it are newer than the database.',
    commands(_, {member: {wal, segments}}) {
      const {file = '', at = 0} = wal.damage ?? {}
      const removed = segments.filter(one => one > file || (one === file && at === 0))
      const truncation = at > 0 ? [sh`truncate -s ${at} ${file}`] : []
      return {stopped: [...truncation, ...removed.map(removeFile)], dependsOn: removed}
    },
    losses: (_, node) => [writesAfter(node.member.wal.lastIndex, node)],
  },
  {
    id: 'restore-database',
    replaces: 'node',
    applies: (problem, {intactIndex}) => !isHarmless(problem) && Boolean(intactIndex),
    text: (_, node) =>
      (node.peers === 'none'
        ? `${node.hasEnd && node.lastIndex === node.intactIndex ? 'Restore' : 'Unless a backup is newer, restore'} ` +
          'the member from its own database, which is intact.'
        : `${withoutQuorum(node)} Restore from this database, unless a backup or that of another member is newer.`) +
      afterRestore(node),
    commands(_, node) {
      const database = join(node.memberDir, 'snap/db')
      return {...restore([inCopy(database, node.dir), '--skip-hash-check'], node), dependsOn: [database]}
    },
    losses: (_, node) => [writesAfter(node.intactIndex ?? 0, node), OLD_REVISIONS],
    source: RECOVERY,
  },
  {
    id: 'start-damaged',
    replaces: 'node',
    applies: ({file, nextStart}, {member, peers, problems}) =>
      peers === 'none' &&
      file === member.database?.file &&
      nextStart?.action === 'none' &&
      problems.every(one => one.file === file || isHarmless(one)),
    text: 'If your applications can check their keys and write them again, start etcd as it is.',
    losses: [
      {kind: 'unbounded', what: 'whatever the damage has changed in the database, which etcd serves without an error'},
    ],
  },
  {
    id: 'restore-backup',
    replaces: 'node',
    applies: problem => !isHarmless(problem),
    text: (_, node) =>
      `${node.peers === 'none' ? '' : `${withoutQuorum(node)} `}If you have a backup, check it with chronik wal ` +
      `verify, set BACKUP to its path, and restore it.${afterRestore(node)}`,
    commands: (_, node) =>
      restore([BACKUP], node, {
        test: sh`test -f ${BACKUP} && test -s ${BACKUP}`,
        failure: 'BACKUP is not a backup file.',
      }),
    losses: [SINCE_BACKUP, OLD_REVISIONS],
    source: RECOVERY,
  },
  {
    id: 'start-empty',
    replaces: 'node',
    applies: (problem, {intactIndex}) => !isHarmless(problem) && problem.nextStart?.action !== 'none' && !intactIndex,
    text:
      'If there is no other copy of the data, and etcd does not start, give it an empty directory. chronik wal dump ' +
      'shows the writes that the WAL of the copy still has.',
    losses: [{kind: 'unbounded', what: 'every key'}],
  },
]

export function nextStepsOf(findings: Findings): NextStep[] {
  const {member, problems} = findings
  if (problems.length === 0) return []
  if (member.snapDir === undefined) return [VERIFY_WHOLE]
  const survey = surveyWal(member)
  const {members} = survey
  const memberDir = dirname(member.snapDir)
  const id = member.wal.memberId ?? (members?.size === 1 ? [...members.keys()][0] : undefined)
  const self = members?.get(id ?? '')
  const all = [...(members?.values() ?? [])]
  const isDescribed = members && all.every(({name, urls}) => name && urls)
  return stepsOf(REMEDIES, problems, {
    ...findings,
    ...survey,
    dir: basename(memberDir) === 'member' ? dirname(memberDir) : memberDir,
    memberDir,
    peers: members ? (members.size > 1 ? 'some' : 'none') : 'unknown',
    starts: problems.every(({nextStart}) => nextStart && nextStart.action !== 'refuses-to-start'),
    id: id ?? new Variable('MEMBER_ID'),
    name: self?.name ?? new Variable('NAME'),
    urls: self?.urls?.join() ?? new Variable('PEER_URLS'),
    cluster: isDescribed
      ? all.flatMap(({name, urls = []}) => urls.map(url => `${name}=${url}`)).join()
      : new Variable('INITIAL_CLUSTER'),
  })
}

/** A snapshot file holds no keys, and etcd can do without it if it starts at all. */
export function isHarmless({file, problem, nextStart}: DiskProblem): boolean {
  if (!nextStart || nextStart.action === 'refuses-to-start' || nextStart.action === 'unknown') return false
  return problem === 'torn' || file.endsWith('.snap') || nextStart.action === 'repairs'
}

function isWal(file: string): boolean {
  return file.endsWith('.wal')
}

function isWalDamage(problem: DiskProblem): boolean {
  return isWal(problem.file) && problem.problem === 'corrupt' && !isHarmless(problem)
}

function isUnproven({problem, file}: DiskProblem): boolean {
  return problem === 'warning' && isWal(file)
}

/** The segments without which etcd starts, and lacks nothing. etcd itself purges them like this. */
function oldSegments({member: {segments}, problems, problemsWithout}: Node): string[] {
  const damaged = segments.indexOf(problems.find(isWalDamage)?.file ?? '')
  // A break in the CRC chain is reported in the segment after the damaged one.
  const counts = damaged < 0 ? [] : [damaged, damaged + 1].filter(count => count > 0 && count < segments.length)
  const isEnough = (count: number): boolean =>
    problemsWithout(segments.slice(0, count)).every(one => isHarmless(one) && !isWal(one.file))
  return segments.slice(0, counts.find(isEnough) ?? 0)
}

/** Before 3.7, etcd ignores a snapshot record of the WAL if the snapshot has no file. */
function canStartFromFirstEntry({loadsSnapshotFiles, wal}: Member): boolean {
  const snapshots = wal.snapshots.filter(({index}) => index > 0)
  if (snapshots.length === 0) return true
  return loadsSnapshotFiles && wal.gaps.length === 0 && snapshots.every(({index}) => index <= wal.lastIndex)
}

/** Before 3.7, etcd starts from the newest snapshot file, and refuses a database that is older than that. */
function newerSnapshots({member, intactIndex, hasEnd, problemsWithout}: Node): string[] {
  if (!member.loadsSnapshotFiles || !intactIndex || intactIndex >= member.startIndex) return []
  const newer = member.snapshotFiles.filter(({index}) => index > intactIndex).map(({file}) => file)
  const hasAllEntries = member.wal.lastIndex >= member.startIndex && (hasEnd || member.wal.damage !== undefined)
  return hasAllEntries && problemsWithout(newer).every(isHarmless) ? newer : []
}

function writesAfter(index: number, {lastIndex, hasEnd, peers}: Node): Loss {
  const known = Math.max(0, lastIndex - index)
  // Other members may have more, and so may a WAL whose end is missing.
  if (peers !== 'none' || !hasEnd || lastIndex < index)
    return {kind: 'tail', unit: 'entry', log: 'the Raft log', from: index + 1, known}
  if (known === 0) return {kind: 'none', what: 'write'}
  return {kind: 'bounded', atMost: known, unit: 'entry', log: `the WAL, from index ${index + 1} to its end`}
}

/** Either may be a mount point, or a link to another disk. */
function dataDirs({memberDir}: Node): string[] {
  return ['wal', 'snap'].map(name => join(memberDir, name)).filter(dir => linkedFiles.stat(dir)?.kind === 'directory')
}

/** A wrong value from the operator could remove a healthy member. */
function isListedMember({id, name, urls}: Node): Check {
  const test = sh`${MEMBER_LIST} |\n  awk -F ', ' '{print $1, $3, $4}' |\n  grep -qxF ${id}' '${name}' '${urls}`
  return {test, failure: 'The cluster has no member with this ID, name and peer URLs.'}
}

/** A repetition does not find the member in the list any more, and must not add it to another cluster. */
function isOwnCluster({member: {wal}}: Node): Check[] {
  if (!wal.clusterId) return []
  const test = sh`${ETCDCTL} member list -w json |\n  grep -qF ${`"cluster_id":${BigInt(`0x${wal.clusterId}`)},`}`
  return [{test, failure: "ENDPOINTS do not answer, or are not those of this member's cluster."}]
}

/**
 * Before 3.5.30 and 3.6.11, etcd adds a member only while all others are connected (`mayAddMember`). Each of them must
 * answer at ENDPOINTS or at its advertised URL, and those at ENDPOINTS must be able to commit.
 */
function othersAreHealthy({id, urls}: Node): Check {
  const others = sh`awk -F ', ' -v id=${id} -v urls=${urls} \t'$1 != id && $4 != urls {print $1 "=" $5}'`
  const status = sh`etcdctl --endpoints ${ENDPOINTS},"\${other#*=}" \tendpoint status -w simple 2> /dev/null`
  const test = sh`${ETCDCTL} endpoint health > /dev/null &&
  list=$(${MEMBER_LIST}) &&
  others=$(echo "$list" | ${others}) &&
  test -n "$others" && (for other in $others; do
    ${status} | grep -q ", \${other%%=*}, " || exit
  done)`
  return {test, failure: 'Another member is not healthy: start it, or remove it from the cluster.'}
}

function addMember({name, urls}: Node): Command {
  return sh`${ETCDCTL} member add ${name} \t--peer-urls ${urls}`
}

/** The files do not show whether member/wal stands for a directory elsewhere. */
function ifOwnWalDir({member}: Node, action: string): string {
  const unlessLinked = member.segments.length > 0 ? ', and member/wal is only a copy of it' : ''
  return ` If etcd runs with --wal-dir${unlessLinked}, ${action}.`
}

function withoutQuorum({peers}: Node): string {
  return `If the cluster has lost its quorum, stop all members${peers === 'unknown' ? ', if there are others' : ''}.`
}

function afterRestore(node: Node): string {
  const {peers, name, urls, cluster} = node
  const others = ' Restore the same file on each other member, with its own directory, name and URL.'
  const walDir = ifOwnWalDir(node, 'replace all files of that directory with those of member/wal afterwards')
  return `${toSet(name, urls, cluster)}${walDir}${peers === 'none' ? '' : others} Then start etcd.`
}

/**
 * The tool needs an empty directory, and the old files go only once it has succeeded. Clients that watch need revisions
 * that ascend.
 */
function restore(from: [file: Word, ...flags: Word[]], node: Node, ...checks: Check[]): Commands {
  const {memberDir, name, urls, cluster, member} = node
  const restored = join(memberDir, 'restored')
  const token = member.wal.clusterId ? `restored-${member.wal.clusterId}` : 'restored'
  const identity = sh`--name ${name} --initial-advertise-peer-urls ${urls}`
  const membership = sh`--initial-cluster ${cluster} \t--initial-cluster-token ${token}`
  const revisions = sh`--bump-revision ${REVISION_BUMP} --mark-compacted`
  const dirs = ['wal', 'snap'].map(one => join(memberDir, one))
  return {
    checks: [...hasCommand('etcdutl', 'snapshot restore', '--bump-revision'), ...checks],
    writes: {like: from[0], moreKiB: NEW_WAL_KIB, into: memberDir},
    stopped: [
      removeTree(restored),
      sh`etcdutl snapshot restore ${from} \t--data-dir ${restored} \t${identity} \t${membership} \t${revisions}`,
      ...dirs.flatMap(dir => [
        ...(linkedFiles.stat(dir) ? [] : [sh`mkdir -p -m 700 ${dir}`]),
        emptyDirectory(dir),
        sh`mv -f ${join(restored, 'member', basename(dir))}/* \t${dir}`,
      ]),
      removeTree(restored),
    ],
    creates: dirs,
  }
}
