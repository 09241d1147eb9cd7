// The remedies for a damaged member.
import {basename, dirname, join} from 'node:path'
import type {DiskProblem, NextStep} from '../../api.ts'
import {
  atMost,
  doubtAbout,
  type Peers,
  type Remedy,
  sh,
  stepsOf,
  toSet,
  Variable,
  VERIFY_WHOLE,
  type Word,
} from '../../remedies.ts'
import type {Member} from './member.ts'
import {surveyWal, type WalSurvey} from './survey.ts'

const GUIDE = 'https://etcd.io/docs/v3.6/op-guide'
const RECOVERY = `${GUIDE}/recovery/`
/** The guide's number, which covers a week of 1,500 writes a second. */
const REVISION_BUMP = 1_000_000_000
const [BACKUP, ENDPOINTS] = [new Variable('BACKUP'), new Variable('ENDPOINTS')]
const COMPACTED = 'Older revisions are compacted'

export interface Findings {
  member: Member
  problems: readonly DiskProblem[]
  /** What the database has applied, if it is undamaged. */
  intactIndex?: number
  /** The problems that remain if the WAL has only these segments. */
  problemsWith(segments: string[]): readonly DiskProblem[]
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
  loses: 'the writes after the copy that you restore from',
  source: RECOVERY,
}

export const REMEDIES: ReadonlyArray<Remedy<DiskProblem & {log?: string}, Node>> = [
  {
    id: 'find-wal',
    replaces: 'node',
    applies: (_, {member}) => member.segments.length === 0,
    text: 'If etcd runs with --wal-dir, copy that directory to member/wal in the copy, and verify the copy.',
    loses: 'nothing',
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
    loses: problems =>
      problems.some(({file, nextStart}) => isWal(file) && nextStart?.action !== 'repairs')
        ? 'no acknowledged write, unless the disk has lost data that was fsynced'
        : 'nothing',
  },
  {
    id: 'remove-old-segments',
    replaces: 'node',
    applies: (problem, node) => problem === node.problems.find(isWalDamage) && oldSegments(node).length > 0,
    text: 'Remove the oldest WAL segments, and start etcd. A snapshot covers them, and the damage is only there.',
    commands: (_, node) => ({stopped: oldSegments(node).map(file => sh`rm ${file}`)}),
    loses: 'nothing',
  },
  {
    id: 'rebuild-database',
    replaces: 'node',
    applies: ({file}, {member, problems, hasEnd}) =>
      file === member.database?.file &&
      member.segments.length > 0 &&
      member.skipped.length === 0 &&
      !member.wal.snapshots.some(({index}) => index > 0) &&
      problems.some(one => one.file === file && !isHarmless(one)) &&
      problems.every(one => one.file === file || isHarmless(one)) &&
      (hasEnd || member.database.consistentIndex > 0),
    text: 'Remove the database, and start etcd. It applies the WAL again, which has every entry from the first.',
    commands: (_, {member}) => ({stopped: [sh`rm ${member.database?.file ?? ''}`]}),
    loses: (_, {problems}) =>
      problems.some(({file}) => isWal(file))
        ? 'no acknowledged write, unless the disk has lost data that was fsynced'
        : 'nothing',
  },
  {
    id: 'replace-member',
    replaces: 'node',
    // The other one of two members has no quorum.
    applies: (problem, {peers, members, starts}) =>
      !isHarmless(problem) && peers !== 'none' && (members?.size !== 2 || starts),
    text: (_, {peers, id, name, urls}) =>
      `${doubtAbout(peers, 'there are other members')}If the other members have a quorum, replace this one. ` +
      `Set ENDPOINTS to their client URLs.${toSet(id, name, urls)} Then start etcd with the variables that ` +
      '`member add` prints, above all --initial-cluster-state=existing.',
    commands: (_, {id, name, urls, memberDir}) => ({
      stopped: [
        sh`etcdctl --endpoints ${ENDPOINTS} member remove ${id}`,
        sh`rm -r ${memberDir}`,
        sh`etcdctl --endpoints ${ENDPOINTS} member add ${name} \t--peer-urls ${urls}`,
      ],
    }),
    loses: 'no committed write: the leader sends its own copy',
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
      return {stopped: [...(at > 0 ? [sh`truncate -s ${at} ${file}`] : []), ...removed.map(one => sh`rm ${one}`)]}
    },
    loses: (_, node) => writesAfter(node.member.wal.lastIndex, node),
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
    commands: (_, node, copy) =>
      restore([copy + join(node.memberDir, 'snap/db').slice(node.dir.length), '--skip-hash-check'], node),
    loses: (_, node) => `${writesAfter(node.intactIndex ?? 0, node)}. ${COMPACTED}`,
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
    loses: 'whatever the damage has changed or removed in the database, which etcd serves without an error',
  },
  {
    id: 'restore-backup',
    replaces: 'node',
    applies: problem => !isHarmless(problem),
    text: (_, node) =>
      `${node.peers === 'none' ? '' : `${withoutQuorum(node)} `}If you have a backup, check it with chronik wal ` +
      `verify, set BACKUP to its path, and restore it.${afterRestore(node)}`,
    commands: (_, node) => restore([BACKUP], node),
    loses: `every write after the backup. ${COMPACTED}`,
    source: RECOVERY,
  },
  {
    id: 'start-empty',
    replaces: 'node',
    applies: (problem, {intactIndex}) => !isHarmless(problem) && problem.nextStart?.action !== 'none' && !intactIndex,
    text:
      'If there is no other copy of the data, and etcd does not start, give it an empty directory. chronik wal dump ' +
      'shows the writes that the WAL of the copy still has.',
    loses: 'every key',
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
function oldSegments({member: {segments}, problems, problemsWith}: Node): string[] {
  const damaged = segments.indexOf(problems.find(isWalDamage)?.file ?? '')
  // A break in the CRC chain is reported in the segment after the damaged one.
  const counts = damaged < 0 ? [] : [damaged, damaged + 1].filter(count => count > 0 && count < segments.length)
  const isEnough = (count: number): boolean =>
    problemsWith(segments.slice(count)).every(one => isHarmless(one) && !isWal(one.file))
  return segments.slice(0, counts.find(isEnough) ?? 0)
}

function writesAfter(index: number, {lastIndex, hasEnd, peers}: Node): string {
  const count = Math.max(0, lastIndex - index)
  const entries = count > 1 ? `${count} such entries` : `${count || 'no'} such entry`
  if (peers !== 'none') return `every write after index ${index}: this WAL shows ${entries}, and others may have more`
  if (!hasEnd || lastIndex < index)
    return `every write after index ${index}: the WAL shows ${entries}, but its end may be missing`
  if (count === 0) return `no write, because the WAL ends at index ${index} too`
  return `the writes of ${atMost(count, 'entry', 'entries')}, from index ${index + 1} to the end of the WAL`
}

function withoutQuorum({peers}: Node): string {
  return `If the cluster has lost its quorum, stop all members${peers === 'unknown' ? ', if there are others' : ''}.`
}

function afterRestore({peers, name, urls, cluster}: Node): string {
  const others = ' Restore the same file on each other member, with its own directory, name and URL.'
  return `${toSet(name, urls, cluster)}${peers === 'none' ? '' : others} Then start etcd.`
}

/** The tool needs an empty directory, which a mount point is not. Clients that watch need revisions that ascend. */
function restore(from: Word[], {dir, memberDir, name, urls, cluster, member}: Node): {stopped: string[]} {
  const restored = dir === memberDir ? `${dir}.restored` : join(dir, 'restored')
  const token = member.wal.clusterId ? `restored-${member.wal.clusterId}` : 'restored'
  return {
    stopped: [
      sh`etcdutl snapshot restore ${from} \t--data-dir ${restored} \t--name ${name} ` +
        sh`--initial-advertise-peer-urls ${urls} \t--initial-cluster ${cluster} \t--initial-cluster-token ${token} ` +
        sh`\t--bump-revision ${REVISION_BUMP} --mark-compacted`,
      sh`rm -r ${memberDir}`,
      sh`mv ${join(restored, 'member')} ${memberDir}`,
      sh`rmdir ${restored}`,
    ],
  }
}
