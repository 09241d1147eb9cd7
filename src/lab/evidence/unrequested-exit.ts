import {basename} from 'node:path'
import {type ClusterSnapshot, isDown, type NodeView, PORT_TAKEN} from '../../base/contracts/supervisor-protocol.ts'
import type {ExitRecord} from '../../checks/evidence.ts'
import {panicLocationIn} from '../../cluster/supervisor/processes/node-panics.ts'
import {crashCallPath} from '../../disk/source-lines/crash-frames.ts'

/** The evidence of a node that crashed, did not start or stopped responding. Undefined for any other node. */
export function unrequestedExit(
  {id, state, detail, failure, logFile}: NodeView,
  cluster: ClusterSnapshot,
): Omit<ExitRecord, 'node' | 'incarnation' | 'asked'> | undefined {
  const more = detail ? ` (${detail})` : ''
  if (cluster.attached && state === 'unknown') return {how: `is silent${more}`, silent: true}
  if (state !== 'CRASHED' && !failure?.notStarted) return undefined
  const common = {
    ...(detail === PORT_TAKEN && {portTaken: true as const}),
    ...(failure?.crashed && {crashed: failure.crashed}),
    ...(failure?.output.isError && {
      error: failure.output.lines,
      ...placeOfExit(failure.output.lines, failure.output.traceback),
    }),
    // The logs of a temporary cluster are copied into the run's folder.
    ...(failure && {log: `${failure.log === logFile ? logFile : `RUN/nodes/n${id}.log`}@${failure.output.at}`}),
  }
  if (!failure?.notStarted) return {how: `CRASHED${more}`, ...common}
  const running = cluster.nodes.filter(n => !n.observer && (n.id === id || !isDown(n)))
  const hasOtherFault = cluster.faults?.some(({kind}) => kind !== 'kill' && kind !== 'stop')
  const hadQuorum = running.length >= cluster.quorum && !hasOtherFault
  return {how: `did not start (${failure.notStarted})`, notStarted: {hadQuorum}, ...common}
}

/** `lines` hold the error, without its frames. */
export function placeOfExit(
  lines: readonly string[],
  traceback: readonly string[] = [],
): Pick<ExitRecord, 'location' | 'callPath'> {
  const location = panicLocationIn(traceback)
  const isNew = location !== undefined && !lines.some(line => line.includes(location))
  return {location: isNew ? basename(location) : undefined, callPath: crashCallPath(traceback)}
}
