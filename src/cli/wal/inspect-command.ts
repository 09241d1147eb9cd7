import {Flags} from '@oclif/core'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import {readSpecFile, specPath} from '../../cluster/supervisor/files/spec.ts'
import {type DiskFormat, formatOf, formatOfNode, isNodeDirectory} from '../../engines/disk-format.ts'
import {builtInReader, formatAt, ownDiskReader} from '../../engines/find-reader.ts'
import {type EngineRef, resolveEngine} from '../../engines/index.ts'
import {isKafkaNode} from '../../engines/kafka/disk/node.ts'
import {findOtherFormat} from '../../engines/wal/other-formats.ts'
import {BaseCommand} from '../base.ts'
import {groupFlags, groupOf, type NodeChoice, nodeFlags, selectorOf} from '../nodes.ts'
import {sanitise} from '../render/sanitise.ts'
import {selectedNodes} from '../selected-nodes.ts'
import type {Absent, Inspection, Inspector} from './inspector.ts'
import {isEmpty, nodesIn, withoutLog} from './node-folders.ts'
import {missingNodes, requireUnambiguous, type Target, targetsOf} from './targets.ts'
import {unsupported} from './unsupported.ts'

const INSPECTORS: Record<DiskFormat, () => Promise<Inspector>> = {
  'raft-wal': async () => (await import('./raft/index.ts')).raftInspector,
  kafka: async () => (await import('./kafka/index.ts')).kafkaInspector,
}

export const logFlags = {
  ...nodeFlags,
  topic: {...groupFlags.topic, summary: 'read only the log of this topic'},
  partition: groupFlags.partition,
}

export const readerFlag = Flags.string({
  char: 'e',
  helpValue: 'ENGINE',
  summary: 'decode the directories with the `disk` function of this engine or engine file',
})

/** A command that reads data directories. */
export abstract class InspectCommand extends BaseCommand {
  /** Nodes without a log are left out, and listed in `Inspection.absent`. */
  protected readonly namesAbsentNodes: boolean = false

  /** Chooses the inspector by the format of the files that the arguments name. */
  protected async inspect(flags: NodeChoice & {engine?: string}): Promise<[Inspector, Inspection]> {
    const {name: cluster, dir} = this.place()
    const group = flags.topic === undefined && flags.partition === undefined ? undefined : groupOf(flags)
    requireUnambiguous(this.words, {cluster, dir})
    const args = await this.#argumentsOf(flags)
    const given = targetsOf(args, {cluster, dir})
    const stored = given.every(({node}) => node !== undefined) ? readSpecFile(specPath(dir)) : undefined
    const engine = flags.engine === undefined ? stored : await named(flags.engine)
    const {targets, absent} = await nodesOf(given, engine, this.namesAbsentNodes)
    if (this.namesAbsentNodes && args.length === 0) absent.push(...missingNodes(dir))
    const words = args.length > 0 ? targets.map(({name}) => name) : []
    const hint = (command: string): string => this.hint(command)
    const inspection = {...this.screen, targets: words, absent, cluster, dir, group, hint}
    return [(engine && (await inspectorOfEngine(engine, targets))) ?? (await detect(targets, engine)), inspection]
  }

  /** The nodes and paths that were typed, or the nodes that a selector stands for. An empty list means all nodes. */
  async #argumentsOf(flags: NodeChoice): Promise<string[]> {
    const who = selectorOf([], flags, this.id ?? '')
    if (!who || !('role' in who)) return this.words
    if (this.words.length > 0)
      throw new UsageError(`Specify either nodes and paths or --${who.role}, not both.`, 'chronik help selectors')
    if (who.role === 'all') return []
    const nodes = await selectedNodes(who, this.existing().spec, () => this.supervisor())
    return nodes.map(node => `n${node}`)
  }
}

/** Replaces each folder of several nodes by those nodes. */
export async function nodesOf(
  given: readonly Target[],
  ref: EngineRef | undefined,
  skipsEmpty: boolean,
): Promise<{targets: Target[]; absent: Absent[]}> {
  const engine = ref && (await ownDiskReader(ref))
  const isNode = (path: string): boolean =>
    engine ? engine.recognises(path) : formatAt(path) !== undefined || isNodeDirectory(linkedFiles, path)
  const hasLog = ({node, path}: Target): boolean =>
    node === undefined ? !isEmpty(path) : engine ? isNode(path) : formatOfNode(linkedFiles, path) !== undefined
  const withLog = skipsEmpty && given.some(hasLog) ? given.filter(hasLog) : given
  const absent = given.filter(target => !withLog.includes(target)).map(withoutLog)
  const targets = withLog.flatMap(target => {
    const folder = target.node === undefined ? nodesIn(target, isNode) : undefined
    absent.push(...(folder?.absent ?? []))
    // Kafka's reader finds the log directories itself. It also finds partitions that were copied without their log
    // directory.
    const isKafka = !engine && folder?.nodes.every(({path}) => isKafkaNode(linkedFiles, path))
    return folder && !isKafka ? folder.nodes : target
  })
  return {targets, absent}
}

async function inspectorOfEngine(engine: EngineRef, targets: readonly Target[]): Promise<Inspector | undefined> {
  const read = await ownDiskReader(engine)
  return read && (await import('./engine/index.ts')).engineInspector(read, targets)
}

/** An engine without a reader may still run a broker whose format is known. */
export async function detect(targets: readonly Target[], engine?: EngineRef): Promise<Inspector> {
  const formats = targets.map(formatOfTarget)
  if (engine?.engineOptions?.file && !formats.some(Boolean)) {
    const message = `These files have an unsupported format: ${engine.engine} has no \`disk\` function.`
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message, {reason: 'unsupported-format'})
  }
  // A node may have no log yet, which the inspector reports.
  const unknown = targets.find(
    ({node, path}, i) => !formats[i] && (node === undefined || findOtherFormat(linkedFiles, path)),
  )
  if (unknown) throw unsupported(unknown)
  const format = formats.find(Boolean) ?? 'raft-wal'
  const other = formats.findIndex(f => f && f !== format)
  if (other >= 0) {
    const [a, b] = [targets[formats.indexOf(format)], targets[other]].map(({name}) => sanitise(name))
    throw new UsageError(`${a} and ${b} have different file formats. Inspect them separately.`)
  }
  if (format in INSPECTORS) return INSPECTORS[format as DiskFormat]()
  return (await import('./engine/index.ts')).engineInspector(builtInReader(format), targets)
}

async function named(name: string): Promise<EngineRef> {
  const {engine, options} = await resolveEngine(name)
  if (!options.file && !engine.definition?.disk)
    throw new UsageError('--engine takes an engine file here. Built-in formats are detected.')
  return {engine: engine.name, engineOptions: options}
}

/** A `DiskFormat`, or the name of the built-in engine whose `disk` function reads the target. */
function formatOfTarget({node, path}: Target): string | undefined {
  if (node !== undefined) return formatOfNode(linkedFiles, path)
  return formatAt(path) ?? formatOf(linkedFiles, path)
}
