// The form of a report in report.json and in `--json`, as report.schema.json describes it. There, the details of a
// finding are in a field of the verdict that is named after their kind. `migrateReport` reads this form.
import type {CrashFinding} from '../base/contracts/crash-search.ts'
import type {Finding} from '../base/contracts/finding.ts'
import type {RestartFinding} from '../base/contracts/restart-case.ts'
import type {NumberedVerdict, StepReport} from '../lab/results.ts'
import type {Report} from './report.ts'

type WithFolder<Details> = Details & Pick<Finding, 'dir'>

export interface StoredVerdict extends Omit<NumberedVerdict, 'finding'> {
  /** Present if the verdict begins a finding. `of` says whether `crash`, `restart` or `faults` has its details. */
  finding?: Omit<Finding, 'details'>
  /** For a bug that `crash-points` found: its class, the site to blame, and what selects its crash states. */
  crash?: WithFolder<CrashFinding>
  /** For a bug that `verify restart` found: its calls, and what differs. */
  restart?: WithFolder<RestartFinding>
  /** For a failure of rapid faults or of a schedule. */
  faults?: WithFolder<Pick<Finding, 'consequences'> & {isRapid?: true}>
}

export interface StoredReport extends Omit<Report, 'steps'> {
  steps: Array<Omit<StepReport, 'checks'> & {checks: StoredVerdict[]}>
}

export function storedForm(report: Report): StoredReport {
  return {...report, steps: report.steps.map(step => ({...step, checks: step.checks.map(storedVerdict)}))}
}

function storedVerdict(verdict: NumberedVerdict): StoredVerdict {
  if (!verdict.finding?.details) return verdict
  const {details, ...finding} = verdict.finding
  const {consequences, dir, of} = finding
  return {...verdict, finding, [of]: {...details, dir, ...(of === 'faults' && {consequences})}}
}
