import type {LoneRecovery} from '../../../../src/base/contracts/lone-node.ts'
import {DiskHistory} from '../../../../src/disk/power-loss/states/disk-history.ts'
import type {Image} from '../../../../src/disk/power-loss/states/image.ts'
import type {SearchState} from '../../../../src/search/crash/search-state.ts'
import {FailedByItself, Untraceable} from '../../../../src/search/crash/subject.ts'
import {coverageOf, judgeCoverage} from '../../../../src/search/crash/summary/summary.ts'
import {type FakeProgram, FakeRun, FakeSubject, searchOn, type TestOptions} from '../fake-program.ts'

export const MS = {alone: 1_000, cluster: 20_000}

export class ScreenedSubject extends FakeSubject {
  starts = 0
  readonly alone

  constructor(code: FakeProgram, change = (recovery: LoneRecovery) => recovery) {
    super(code)
    this.alone = {
      recover: async (_: number, image: Image) => {
        this.starts++
        return change(recoverFrom(code, image))
      },
    }
  }

  override async trace(script = 'main') {
    if (script === 'untraceable') throw new Untraceable('no')
    if (script === 'exits') throw new FailedByItself('exit', 'n1 exits')
    return Object.assign(await super.trace(), {script})
  }
}

export function recoverFrom(code: FakeProgram, image: Image): LoneRecovery {
  try {
    const values = code.start(Object.assign(new FakeRun(), {disks: new Map([[1, new DiskHistory(image)]])}))
    const records = values.map((value, offset) => ({offset, value}))
    return {result: 'recovered', logs: [{name: 'log', end: values.length, records, unapplied: []}]}
  } catch {
    return {result: 'exit', message: 'exits', output: []}
  }
}

/** Some states after an injected error always need the cluster. */
export function checksWithoutErrors({checked}: ScreenedSubject) {
  return checked.filter(({timeline}) => !timeline.injected && !timeline.origin?.timeline.injected).length
}

export async function screened(
  subject: ScreenedSubject,
  options: TestOptions = {},
  begins?: (one: SearchState) => void,
) {
  const now = () => MS.alone * subject.starts + MS.cluster * subject.checked.length
  const search = await searchOn([subject], options, now, begins)
  const findings = search.findings.all.map(one => [one.culprit?.pattern, search.severity.whyWarning(one)])
  const cells = new Set(search.results.coverage.sites.flatMap(site => Object.values(site.faults)))
  return {search, findings, cells, coverage: coverageOf(search), result: judgeCoverage(search).result}
}
