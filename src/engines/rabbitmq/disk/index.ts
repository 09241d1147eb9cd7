import {statSync} from 'node:fs'
import {basename, dirname, join, resolve} from 'node:path'
import {isWithin} from '../../../base/io/node/linked-files.ts'
import {once} from '../../../base/once.ts'
import type {DiskFile, DiskLog, DiskProblem, DiskState} from '../../api.ts'
import {VERIFY_WHOLE} from '../../remedies/steps.ts'
import {METADATA_GROUP, partitionOf} from '../names.ts'
import {FLAGS_SUFFIX, featureFlags} from './feature-flags.ts'
import {isCoordination, isSystem, type Layout, layoutOf} from './layout.ts'
import {Member} from './member.ts'
import {nextStartOf} from './next-start.ts'
import {nextStepsOf, type RabbitmqDamage} from './next-steps.ts'
import {nodeFiles, usesMnesia} from './node-files.ts'
import {readSingleFile} from './single-file.ts'
import {RaSystem} from './system.ts'

/** Labels for operators, and a marker without content. */
const UNUSED = /\/(\.vhost|\.queue_name|segment_name_upgrade_marker)$/

interface Contents {
  logs: Array<{name: string; log: DiskLog}>
  files?: DiskLog['files']
  problems(): readonly RabbitmqDamage[]
  /** Absent for a part of a node's directory. */
  node?: Parameters<typeof nextStepsOf>[1]
  /** It has everything on which the node's start depends, in formats that chronik reads. */
  isComplete?(): boolean
  whyUndecided?: string
}

/** `path`: one of RabbitMQ's files, or a directory from that of a Raft member up to RabbitMQ's home directory. */
export function readDataDirectory(path: string): DiskState {
  const contents = contentsOf(resolve(path))
  if (!contents) return {partitions: []}
  const {logs, files = []} = contents
  const problems = once(contents.problems)
  const metadata = logs.find(({name}) => name === METADATA_GROUP)?.log
  const others = logs.filter(({name}) => name !== METADATA_GROUP)
  return {
    hardState: metadata?.hardState,
    snapshots: metadata?.snapshots,
    entries: metadata?.entries ?? [],
    files: {[Symbol.iterator]: () => [...(metadata?.files ?? []), ...files].values()},
    // Spreading a log would compute its getters.
    partitions: others.map(({name, log}) => Object.assign(log, partitionOf(name))),
    get nextStart() {
      return nextStartOf(problems(), contents.isComplete?.() ?? false)
    },
    whyUndecided: contents.whyUndecided,
    isUnused: file => UNUSED.test(file) || (contents.node !== undefined && !isWithin(file, contents.node.nodeDir)),
    get nextSteps() {
      if (contents.node) return nextStepsOf(problems(), contents.node)
      return problems().length > 0 ? [VERIFY_WHOLE] : []
    },
  }
}

function contentsOf(path: string): Contents | undefined {
  const stat = statSync(path, {throwIfNoEntry: false})
  if (stat?.isFile()) {
    const single = readSingleFile(path)
    return single && {...single, problems: () => single.problems}
  }
  const layout = layoutOf(path)
  if (layout) return readNode(path, layout)
  const member = new Member(path)
  if (!stat || !member.config.name) return undefined
  const system = isSystem(dirname(path)) ? new RaSystem(dirname(path)) : undefined
  const own = system?.members.find(({uid}) => uid === member.uid) ?? member
  return {
    logs: [{name: own.name, log: own.log()}],
    problems: () => [...own.problems(), ...(system?.wal().problems ?? [])],
  }
}

function readNode(path: string, {systems: dirs, nodeDir}: Layout): Contents {
  const systems = dirs.map(dir => new RaSystem(dir))
  const members = systems.flatMap(system => system.members)
  const isComplete = (): boolean =>
    nodeDir !== undefined && dirs.length > 1 && dirs.some(isCoordination) && !usesMnesia(nodeDir)
  function* allFiles(): Generator<DiskFile | DiskProblem> {
    for (const system of systems) yield* system.files()
    if (!nodeDir) return
    const usesKhepri = isComplete() && members.some(({name}) => name === METADATA_GROUP)
    // A copy of the node's directory may have another name.
    const flags = join(nodeDir, '..', basename(dirs[0]) + FLAGS_SUFFIX)
    yield* featureFlags(flags, {usesKhepri, isExpected: path !== nodeDir})
    yield* nodeFiles(nodeDir)
  }
  const files = once(() => [...allFiles()])
  return {
    logs: members.map(member => ({name: member.name, log: member.log()})),
    files: {[Symbol.iterator]: () => files().values()},
    problems: () => [
      ...systems.flatMap(system => system.wal().problems),
      ...members.flatMap(member => member.problems().map(problem => ({...problem, member, log: member.uid}))),
      ...files().filter(item => 'problem' in item),
    ],
    node: nodeDir === undefined ? undefined : {dir: path, nodeDir, systems},
    isComplete,
    whyUndecided: nodeDir && usesMnesia(nodeDir) ? 'its metadata is in Mnesia, which chronik does not read' : undefined,
  }
}
