// Chooses the reader for the arguments of a `wal` command.
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {linkedFiles} from '../../base/io/node/linked-files.ts'
import type {DiskReader} from '../../engines/disk/reader.ts'
import type {Absent} from '../../engines/disk/results.ts'
import {
  builtInReader,
  type ClusterRef,
  engineReader,
  formatAt,
  formatOfNode,
  isNode,
} from '../../engines/find-reader.ts'
import {findOtherFormat} from '../../engines/wal/other-formats.ts'
import {sanitise} from '../render/sanitise.ts'
import {isEmpty, nodesIn, withoutLog} from './node-folders.ts'
import {noLog, type Target} from './targets.ts'
import {unsupported} from './unsupported.ts'

export interface ReaderAndNodes {
  reader: DiskReader
  targets: Target[]
  absent: Absent[]
}

/**
 * Replaces each folder of several nodes by those nodes. With `skipsEmpty`, nodes without a log are returned as absent.
 * An engine without a reader may still run a broker whose format is known.
 */
export async function readerAndNodes(
  given: readonly Target[],
  engine?: ClusterRef,
  skipsEmpty = false,
): Promise<ReaderAndNodes> {
  const own = engine && (await engineReader(engine))
  const readerOfNode = (path: string): DiskReader | undefined => {
    if (own) return isNode(own, path) ? own : undefined
    const format = formatOfNode(path)
    return format === undefined ? undefined : builtInReader(format)
  }
  const isAnyNode = (path: string): boolean => readerOfNode(path) !== undefined
  const hasLog = ({node, path}: Target): boolean => (node === undefined ? !isEmpty(path) : isAnyNode(path))
  const withLog = skipsEmpty && given.some(hasLog) ? given.filter(hasLog) : given
  const absent = given.filter(target => !withLog.includes(target)).map(withoutLog)
  const targets = withLog.flatMap(target => {
    const folder = target.node === undefined ? nodesIn(target, isAnyNode) : undefined
    absent.push(...(folder?.absent ?? []))
    const isReadWhole = folder?.nodes.every(({path}) => readerOfNode(path)?.readsFoldersOfNodes)
    return folder && !isReadWhole ? folder.nodes : target
  })
  return {reader: own ?? builtInReader(sharedFormat(targets, engine)), targets, absent}
}

function sharedFormat(targets: readonly Target[], engine: ClusterRef | undefined): string {
  const formats = targets.map(({node, path}) => (node === undefined ? formatAt(path) : formatOfNode(path)))
  const format = formats.find(Boolean)
  if (engine?.engineOptions?.file && !format) {
    const message = `These files have an unsupported format: ${engine.engine} has no \`disk\` function.`
    throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, message, {reason: 'unsupported-format'})
  }
  // A node may have no log yet, which the command reports.
  const unknown = targets.find(
    ({node, path}, i) => !formats[i] && (node === undefined || findOtherFormat(linkedFiles, path)),
  )
  if (unknown) throw unsupported(unknown)
  if (!format) throw noLog(targets[0].name, undefined)
  const other = formats.findIndex(one => one && one !== format)
  if (other < 0) return format
  const [a, b] = [targets[formats.indexOf(format)], targets[other]].map(({name}) => sanitise(name))
  throw new UsageError(`${a} and ${b} have different file formats. Inspect them separately.`)
}
