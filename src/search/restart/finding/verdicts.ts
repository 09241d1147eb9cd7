// Gives each bug of `verify restart` one verdict, and the search its summary.

import {join} from 'node:path'
import type {RestartSignature} from '../../../base/contracts/accepted-findings.ts'
import {FINDINGS_DIR} from '../../../base/contracts/finding.ts'
import type {RestartCase, RestartCounts, ServerPlan} from '../../../base/contracts/restart-case.ts'
import type {WorkItem} from '../../../base/contracts/work.ts'
import {paragraphsText} from '../../../base/finding/bug-report.ts'
import {appendToFindingFile, isWritten, writeFindingFile} from '../../../base/finding/folder.ts'
import {slug} from '../../../base/slug.ts'
import {formatCount} from '../../../base/units.ts'
import {conclude} from '../../../checks/conclusion.ts'
import {fail, type Judgement, labelled, pass, unknown, type VerdictLine} from '../../../checks/verdict.ts'
import {FindingReporter, type ReportingHost, type SavedFiles} from '../../../lab/finding-reporter.ts'
import {kindOf} from '../../../workloads/generated/differences.ts'
import {kindsIn} from '../accepted-cases.ts'
import type {Batches, BatchResult} from '../batch.ts'
import {type Evidence, kindOfExit, kindsOf, type Repeated, type Suspect} from '../investigation.ts'
import type {Exit} from '../server.ts'
import type {Trigger} from '../triggers.ts'
import {anomalyOf} from './anomaly.ts'
import {describeCalls, describeEvidence, describeServer, titleOf} from './describe.ts'
import {caseParagraphs, describeRepeats, type Example, filesOf, SCRIPT} from './files.ts'
import {scriptOf, whyNoScript} from './script.ts'

const EXPECTED = 'no difference'

export interface VerdictHost extends ReportingHost {
  /** The engine and its release. */
  program: string
  /** Absent: until the required work is done. */
  forMs?: number
  note(text: string): void
  judged(title: string, judgement: Judgement): void
}

interface Entry {
  kind: string
  triggers: Trigger[]
  wrongField?: string
  /** Absent if no case is known. */
  example?: Example
}

export class Verdicts {
  readonly #batches: Batches
  readonly #host: VerdictHost
  readonly #reporter: FindingReporter
  readonly #findings: Entry[] = []
  /** The accepted findings that have a verdict. */
  readonly #shown = new Set<RestartSignature>()

  constructor(batches: Batches, host: VerdictHost) {
    this.#batches = batches
    this.#host = host
    this.#reporter = new FindingReporter(host)
  }

  get count(): number {
    return this.#findings.length
  }

  async report(kind: string, found: Example['found'], trigger: Trigger): Promise<void> {
    const {repeated} = found
    // With a list, each case needs an entry of its own, so it needs a verdict too.
    const wrongField = this.#host.accepted ? undefined : wrongFieldIn(repeated)
    const same = this.#findings.find(
      one =>
        one.kind === kind &&
        (one.triggers.some(other => other.resembles(trigger)) || (wrongField && one.wrongField === wrongField)),
    )
    if (same) {
      same.triggers.push(trigger)
      same.example?.similar.push(repeated)
      if (same.example) this.#write(same.example)
      return
    }
    const example: Example = {name: `restart-${this.#findings.length + 1}`, found, similar: []}
    this.#findings.push({kind, triggers: [trigger], wrongField, example})
    const path = join(this.#host.runDir, FINDINGS_DIR, example.name)
    // The finding survives if the process dies during the run for the script.
    this.#write(example)
    const whyNot = await this.#writeScript(path, repeated)
    example.hasScript = whyNot === undefined
    const saved = this.#write(example)
    const lines = [
      ...labelled('state', [describeRepeats(found)]),
      ...labelled('script', [example.hasScript ? `node ${join(path, SCRIPT)}` : `none, because ${whyNot}`]),
    ]
    this.#fail(kind, repeated, lines, saved, {differences: kindsIn(repeated), case: repeated.case})
  }

  /** The verdict on the case of an entry in the list of accepted findings. Undefined: it has none. */
  judgeListed(entry: RestartSignature, {runs, exit, compared}: BatchResult): Judgement | undefined {
    const failed = runs.filter(run => run.failure)
    const differences = [...new Set([{exit}, ...failed.map(run => ({run}))].flatMap(kindsIn))]
    const signature = {differences, case: entry.case}
    if (differences.length > 0) {
      const repeats = {failed: failed.length || runs.length, tried: runs.length}
      this.#shown.add(entry)
      return this.#fail(
        differences[0],
        {run: failed[0] ?? runs[0], exit, case: entry.case, ...repeats},
        [],
        undefined,
        signature,
      )
    }
    const occasions = compared.filter(each => each.hasState).length
    if (runs.some(run => run.unknown) || occasions === 0) return undefined
    const passed = {...pass({expected: EXPECTED, seen: EXPECTED, occasions}), signature}
    this.#host.judged('the case of an accepted finding passes', passed)
    return passed
  }

  /** The search has found it, which matters if its own case has passed by chance. */
  foundAccepted(entry: RestartSignature, kind: string, repeated: Repeated): void {
    if (this.#shown.has(entry)) return
    this.#shown.add(entry)
    this.#fail(kind, repeated, [], undefined, {differences: kindsIn(repeated), case: entry.case})
  }

  /** A crash is a failure even if its cause is unknown. */
  unshrunkCrash(kind: string, exit: Exit, plan: ServerPlan): void {
    if (this.#findings.some(one => one.kind === kind)) return
    this.#findings.push({kind, triggers: []})
    const lines = labelled('state', ['no single sequence was shown to cause it'])
    this.#fail(kind, {exit, case: {...plan, steps: []}, failed: 1, tried: 1}, lines)
  }

  undecided({kind, plan, seen}: Suspect): void {
    this.#list('undecided.md', kind, plan, seen)
  }

  dismissed(kind: string, repeated: Repeated): void {
    this.#list('without-restart.md', kind, repeated.case, repeated)
  }

  summarise(work: WorkItem[], counts: RestartCounts): void {
    const {result, open, isPartial} = conclude(work, {hasTimeLimit: this.#host.forMs !== undefined})
    const seen = describeCounts(counts)
    if (result === 'pass') this.#host.note(seen)
    const because = open
      .map(({name, detail}) => `${name}: ${detail}`)
      .slice(0, 4)
      .join('; ')
    const hasUndecided = open.some(({kind}) => kind === 'difference')
    const lines = labelled('see', hasUndecided ? [join(this.#host.runDir, FINDINGS_DIR, 'undecided.md')] : [])
    const parts = {expected: 'the required comparisons', seen, lines}
    const judgement =
      result === 'pass'
        ? pass({...parts, occasions: counts.comparisons})
        : {...unknown({reason: 'not exercised', ...parts, because}), ...(isPartial && {partial: true as const})}
    this.#host.judged('enough sequences were compared', {...judgement, work, restartCounts: counts})
  }

  /** A case passes only if every copy was compared to its end, and had a state. */
  judgeCase(one: RestartCase, {runs, exit, compared}: BatchResult): void {
    const failed = runs.filter(run => run.failure)
    const [run = runs[0]] = failed
    const kind = exit ? kindOfExit(exit) : run.failure && kindsOf(run.failure)[0]
    if (kind !== undefined) {
      this.#fail(
        kind,
        {run, exit, case: one, failed: failed.length || runs.length, tried: runs.length},
        [],
        undefined,
        {differences: kindsIn({run, exit}), case: one},
      )
      return
    }
    const occasions = compared.filter(each => each.hasState).length
    const because =
      runs.find(each => each.unknown)?.unknown ?? (occasions > 0 ? undefined : 'the calls left no state to compare')
    const parts = {expected: EXPECTED, seen: EXPECTED, lines: labelled('calls', describeCalls(one, run))}
    this.#host.judged(
      titleOf(one, {}),
      because === undefined
        ? pass({...parts, occasions})
        : unknown({reason: 'no evidence', ...parts, seen: 'no comparison', because}),
    )
  }

  #fail(
    kind: string,
    repeated: Omit<Repeated, 'restartMs'>,
    more: VerdictLine[],
    saved?: SavedFiles,
    signature?: RestartSignature,
  ): Judgement {
    const {case: one, run, failed, tried} = repeated
    const [seen, ...rest] = describeEvidence(repeated)
    const lines = [
      ...labelled('also', rest),
      ...labelled('server', [describeServer(one)]),
      ...labelled('calls', run ? describeCalls(one, run) : []),
      ...more,
    ]
    const details = {...one, kind, differences: run?.failure?.differences ?? [], repeats: {failed, tried}}
    const failure = fail({expected: EXPECTED, anomalies: [anomalyOf(kind, repeated, seen)], lines})
    const judgement = this.#reporter.report(failure, {
      of: 'restart',
      details,
      name: slug(`restart ${kind}`),
      saved,
      signature,
    })
    this.#host.judged(titleOf(one, repeated), judgement)
    return judgement
  }

  #write(example: Example): SavedFiles | undefined {
    return this.#reporter.save(join(FINDINGS_DIR, example.name), filesOf(example, this.#host.program))
  }

  /** Adds a case that is no finding to a file of such cases. */
  #list(file: string, kind: string, plan: ServerPlan, evidence: Evidence): void {
    const text = paragraphsText([kind, ...caseParagraphs(plan, evidence)])
    isWritten(() => appendToFindingFile(join(this.#host.runDir, FINDINGS_DIR, file), `# ${text}\n`))
  }

  /** Runs the case alone once more, for the nodes' output and launch. Returns why there is no script, if so. */
  async #writeScript(dir: string, {case: one, run}: Repeated): Promise<string | undefined> {
    const {script} = this.#batches.servers.calls
    let whyNot = run ? whyNoScript(script, one, run) : 'no sequence was completed'
    const path = join(dir, SCRIPT)
    try {
      await this.#batches.run(one, () => [one], {
        async inspect(server) {
          for (const [at, output] of server.output().entries()) writeFindingFile(join(dir, `n${at + 1}.log`), output)
          if (!script || !run || whyNot !== undefined) return
          const source = scriptOf(script, one, run, await server.export(dir))
          if (source === undefined) whyNot = "the code of the engine's `script` has a secret"
          else writeFindingFile(path, source)
        },
      })
    } catch {
      // The verdict must not be lost.
      return 'the search ended first'
    }
    return whyNot
  }
}

/**
 * Describes a case in which one field, and nothing else, gets another value. Different calls that lead to the same
 * wrong field have met the same code. That is not so for a number, because a count changes with any lost object.
 */
function wrongFieldIn({run, case: {restarts}}: Repeated): string | undefined {
  const {differences = [], round = 0, across} = run?.failure ?? {}
  const kinds = new Set(differences.map(kindOf))
  const hasOtherValue = differences.every(({before, after}) => typeof before === 'string' && typeof after === 'string')
  return kinds.size === 1 && hasOtherValue ? [...kinds, across, restarts[round]].join('|') : undefined
}

function describeCounts({
  sequences,
  calls,
  refused,
  comparisons,
  unknown: unsure,
  ignored,
  changeByThemselves,
}: RestartCounts): string {
  const counts = {
    sequences,
    calls,
    refused,
    comparisons,
    'sequences unknown': unsure,
    'change without a restart': changeByThemselves,
    'fields ignored': ignored.reduce((sum, {count}) => sum + count, 0),
  }
  return Object.entries(counts)
    .flatMap(([name, count]) => (count > 0 || name === 'sequences' ? `${formatCount(count)} ${name}` : []))
    .join(', ')
}
