import {environmentError} from '../../base/errors.ts'
import type {LabParts} from './parts.ts'

/**
 * Completes the history and the evidence in the run's folder, and calls `writeMore`. Returns the first error, so that
 * the results of the run are still reported.
 */
export function endFiles({evidenceRecorder, opened, run}: LabParts, writeMore?: () => void): unknown {
  let first: unknown
  for (const write of [() => opened.history.close(), () => evidenceRecorder.end(), writeMore])
    try {
      write?.()
    } catch (error) {
      first ??= environmentError(error, run.runDir) ?? error
    }
  return first
}
