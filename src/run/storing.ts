// What becomes of a result whose reports cannot be stored: a failure stands, and any other result is no verdict.
import {
  ChronikError,
  type ErrorShape,
  EXIT,
  environmentError,
  isDiskFull,
  messageOf,
  systemCode,
} from '../base/errors.ts'
import {writeSummary} from '../report/json.ts'
import type {Report, SummaryReport} from '../report/report.ts'
import {closeInventory} from './folder/inventory.ts'

const CODE = 'CHRONIK_RUN_FOLDER'

/** Calls `write`, and returns the report. If the run has failed and `write` throws, the report gets that error. */
export function storeReport(dir: string, report: Report, write: () => void): Report {
  const error = store(dir, report, write)
  if (!error) return report
  // An error of another cause stays, because it may say that the user's cluster was left with stopped nodes.
  const earlier = report.error?.code === 'CHRONIK_ENVIRONMENT' ? undefined : report.error
  const message = earlier ? `${earlier.message.replace(/\.$/, '')}. ${error.message}` : error.message
  return {...report, error: {...error, message, next: earlier?.next}}
}

/** Returns why the summary of a failure is not stored. `prepare` writes what the summary refers to. */
export function storeSummary(dir: string, summary: SummaryReport, prepare?: () => void): string | undefined {
  return store(dir, summary, () => {
    prepare?.()
    writeSummary(dir, summary)
  })?.message
}

export function isStored({error}: Pick<Report, 'error'>): boolean {
  return error?.code !== CODE
}

/** Is this a fault of the machine, such as a full disk? It ends a batch, but the failures of earlier runs stand. */
export function isOfMachine(error: unknown): error is ChronikError {
  return error instanceof ChronikError && error.exitCode === EXIT.environment
}

/** The error for a run that has no failure, and cannot write to its folder. */
export function reportWriteError(dir: string, error: unknown): unknown {
  return writeError(dir, error, 'The run has no verdict without them. Choose another folder with --out DIR') ?? error
}

/** The error for a failure whose files are missing; undefined if the cause is not the folder or its disk. */
export function failureWriteError(dir: string, error: unknown): ChronikError | undefined {
  return writeError(dir, error, 'The failure stands, but its files are incomplete.')
}

function store(dir: string, {result}: Pick<Report, 'result'>, write: () => void): ErrorShape | undefined {
  try {
    write()
    return undefined
  } catch (error) {
    const ofFailure = result === 'fail' ? failureWriteError(dir, error) : undefined
    if (!ofFailure) throw reportWriteError(dir, error)
    return ofFailure.toShape()
  } finally {
    closeInventory(dir)
  }
}

function writeError(dir: string, error: unknown, consequence: string): ChronikError | undefined {
  const cause = error instanceof ChronikError ? error.cause : error
  const isOfFolder = error instanceof ChronikError ? error.code === 'CHRONIK_ENVIRONMENT' : systemCode(error)
  if (!isOfFolder) return undefined
  const shown = error instanceof ChronikError ? error : (environmentError(error, dir) ?? error)
  const why = isDiskFull(cause) ? 'the disk is full' : messageOf(shown).replace(/\.$/, '')
  const message = `Cannot write the reports to ${dir}: ${why}. ${consequence}`
  return new ChronikError(CODE, EXIT.environment, message, {cause: error})
}
