// The file operations that an engine's description leads one to expect, and whether a trace has them.
import picomatch from 'picomatch'
import type {Step} from '../../../../disk/power-loss/states/step.ts'
import {shownPath} from '../../../../disk/tracer/sites.ts'
import type {DiskReader} from '../../../../engines/disk/reader.ts'
import type {Engine} from '../../../../engines/engine.ts'
import {diskReaderOf} from '../../../../engines/find-reader.ts'
import type {Timeline} from '../../trace/timeline.ts'

const REMOVALS: ReadonlySet<string> = new Set(['unlink', 'rename', 'truncate'])

/** `nodeDirs`: those of the stopped nodes. See `Timeline.implied`. */
export function impliedSites(
  engine: Pick<Engine, 'contract' | 'definition' | 'ports'>,
  timeline: Timeline,
  nodeDirs: readonly string[],
): Map<string, boolean> {
  const {contract} = engine
  const steps = [...timeline.disks.values()].flatMap(disk => disk.steps)
  const paths = [...new Set(steps.flatMap(({operation: {path, to}}) => [path, to]))].filter(Boolean)
  const implied = new Map<string, boolean>()
  for (const glob of contract.damage ?? []) {
    const matches = picomatch(glob, {dot: true, posix: true})
    const hasAppeared = paths.some(path => matches(path))
    implied.set(`an operation on ${shownPath(glob)}, which the engine lists in damage`, hasAppeared)
  }
  const remedy =
    Object.keys(contract.maintenanceSettings ?? {}).length > 0
      ? "despite the engine's maintenanceSettings"
      : 'for which the engine may need maintenanceSettings'
  implied.set(`a compaction or another removal of stored data, ${remedy}`, removesData(timeline, steps))
  const snapshots = nodeDirs.flatMap(dir => hasSnapshot(diskReaderOf(engine), dir) ?? [])
  if (snapshots.length > 0) implied.set("a snapshot, which the engine's disk reader reads", snapshots.includes(true))
  return implied
}

function removesData(timeline: Timeline, steps: readonly Step[]): boolean {
  const fromMs = timeline.acknowledgements().at(0)?.atMs ?? Infinity
  // A start or a stop may replace files in any program.
  const isServing = (step: Step): boolean => !/start|stop|election|catch-up|return/.test(timeline.phaseOf(step))
  return steps.some(step => REMOVALS.has(step.operation.kind) && step.operation.endedMs > fromMs && isServing(step))
}

/** Undefined: the engine reads no snapshots. */
function hasSnapshot(reader: DiskReader | undefined, nodeDir: string): boolean | undefined {
  try {
    const snapshots = reader?.logsOfNode(nodeDir, reader.metadataGroup).at(0)?.snapshots
    return snapshots && [...snapshots].length > 0
  } catch {
    // The suites report a reader that fails.
    return undefined
  }
}
