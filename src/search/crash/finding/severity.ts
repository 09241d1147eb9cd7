// Decides whether a finding fails the run, or is only a warning or a note.
import type {FileSystemModel} from '../../../base/contracts/power-loss.ts'
import type {Ending} from '../../../base/contracts/work.ts'
import {reasonFor} from '../../../checks/accepted-findings.ts'
import {countedFileSystems} from '../plan/file-systems.ts'
import type {FailurePolicy} from '../plan/search-plan.ts'
import type {PlanRequest} from '../plan/whole-search.ts'
import {fileSystemsAllowing} from '../trace/state-losses.ts'
import type {CrashState} from '../trace/timeline.ts'
import type {Finding} from './finding.ts'
import {signatureOf} from './signature.ts'

export type WarningReason = 'other file system' | 'repaired' | 'accepted'

/** The parts of a finding that decide its severity. */
type Rated = Omit<Finding, 'subject' | 'scope'>

export class Severity {
  readonly #request: PlanRequest
  readonly #policy: FailurePolicy

  constructor(request: PlanRequest, policy: FailurePolicy) {
    this.#request = request
    this.#policy = policy
  }

  /** Returns why a finding does not fail the run, or undefined if it does. */
  whyWarning(finding: Rated): WarningReason | undefined {
    const {accepted} = this.#request
    if (finding.isRepaired) return 'repaired'
    if (!this.#counts(finding.fileSystems)) return 'other file system'
    const isAccepted = accepted && !finding.isUnconfirmed && reasonFor(signatureOf(finding), accepted)
    return isAccepted ? 'accepted' : undefined
  }

  isWarning(finding: Rated): boolean {
    return this.whyWarning(finding) !== undefined
  }

  /**
   * Says whether a finding gets a note instead of a verdict. Most programs rely on the fsync of a new file to make the
   * file's name durable too, and only POSIX allows that name to be lost.
   */
  isNote({culprit, fileSystems}: Finding): boolean {
    const isOnlyOfPosix = this.#request.fileSystem !== 'posix' && fileSystems.every(model => model === 'posix')
    return isOnlyOfPosix && !this.#policy.warnsOfDirectories && culprit?.pattern === 'directory-not-synced'
  }

  /** Says whether a file system of the run can leave this state. */
  isPossible(state: CrashState): boolean {
    return this.#counts(fileSystemsAllowing(state))
  }

  #counts(allowing: readonly FileSystemModel[]): boolean {
    return countedFileSystems(this.#request).some(one => allowing.includes(one))
  }

  /**
   * Returns the ending of the ledger item whose state has shown this finding. After a warning, the item is not a pass,
   * because the warning may have hidden another failure of the same state.
   */
  endingOf(finding: Finding): Ending {
    const why = this.whyWarning(finding)
    if (why === 'accepted') return {result: 'not applicable', detail: 'it shows an accepted finding'}
    if (why !== undefined) return {result: 'not applicable', detail: 'it shows a bug that is a warning'}
    return finding.isUnconfirmed ? {result: 'open', reason: 'no verdict'} : {result: 'fail'}
  }
}
