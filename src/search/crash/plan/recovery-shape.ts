// Recognises the recoveries that have the same plan, which takes much less time than planning them.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {Timeline} from '../trace/timeline.ts'
import {sampledReadErrors} from './read-errors.ts'
import {shapeOfChanges} from './shape.ts'

/** Returns a key of everything on which the keys of a recovery's required tasks depend. */
export function shapeOf(recovery: Timeline, fileSystem: FileSystemModel): string {
  const readErrors = sampledReadErrors(recovery).flatMap(({required}) => required.map(({key}) => key))
  return [shapeOfChanges(recovery, fileSystem), ...readErrors].join()
}
