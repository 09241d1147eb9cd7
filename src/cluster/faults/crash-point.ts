import {offers} from '../../base/contracts/capabilities.ts'
import type {EngineContract} from '../../base/contracts/engine.ts'
import {ChronikError, EXIT, UsageError} from '../../base/errors.ts'
import {nearest} from '../../base/nearest.ts'
import {oneLine} from '../../base/one-line.ts'
import {isFilePoint, parseFilePoint} from './file-point.ts'

const NEXT = {next: 'chronik fault points'}

/** Throws unless the point is one that the engine names, or a file operation that chronik can trace. */
export function requireCrashPoint(point: string, contract: EngineContract): void {
  const unsupported = (why: string): ChronikError =>
    new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, `Not supported: ${why}`, NEXT)
  if (isFilePoint(point)) {
    parseFilePoint(point)
    if (offers(contract, 'simulated-disk')) throw unsupported('the file operations of a simulated disk are not traced.')
    return
  }
  const whyNot = contract.cannot['crash-points']
  if (whyNot !== undefined) throw unsupported(`${whyNot}. Use a file operation, such as after:write.`)
  const names = contract.crashPoints?.map(({name}) => name) ?? []
  if (names.includes(point)) return
  const like = nearest(point, names)
  throw new UsageError(`Unknown crash point "${oneLine(point)}".${like ? ` Did you mean: ${like}` : ''}`, NEXT.next)
}

/** The named points that random faults may choose. */
export function frequentCrashPoints({crashPoints = []}: Pick<EngineContract, 'crashPoints'>): string[] {
  return crashPoints.filter(point => point.isFrequent).map(point => point.name)
}
