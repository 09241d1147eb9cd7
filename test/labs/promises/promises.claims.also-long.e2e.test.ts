// A broken promise never passes, a correct server is never accused, and a further field of the engine file never takes
// a verdict away.
import {relative} from 'node:path'
import {beforeEach, expect, it} from 'vitest'
import type {Claim} from '../../../src/base/contracts/claims.ts'
import {EXIT} from '../../../src/base/errors.ts'
import {whyNoTracing} from '../../../src/disk/tracer/tracer.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {hasCompiler} from '../../helpers/planted/library.ts'
import {sized} from '../../helpers/sized.ts'
import {allPairs, hindersTracing, isBroken, isTestable, type NumberedCase, sampleOf, titleOf} from './cases.ts'
import {type CaseRun, RUN_WITHIN_MS, runCase} from './run-case.ts'

const ACCUSATION = /^.*\b(FAIL|DIFFERS|LOST)\b.*$/gm
const FILE = relative(projectRoot, expect.getState().testPath ?? '')
const ALL = allPairs()
const whyUntraced = await whyNoTracing()

beforeEach(({skip}) => skip(whyUntraced !== undefined || !hasCompiler, whyUntraced ?? 'needs cc'))

for (const one of sized({ci: sampleOf(ALL), long: ALL}))
  it(`case ${one.number}: ${titleOf(one.drawn)}`, {timeout: 3 * RUN_WITHIN_MS}, () =>
    isBroken(one.drawn) ? expectNoPass(one) : expectNoAccusation(one),
  )

async function expectNoPass(one: NumberedCase): Promise<void> {
  const {drawn, lesser} = one
  const run = await runCase(drawn)
  expect(run.code, message(one, run)).toBeOneOf(isTestable(drawn) ? [EXIT.failed] : [EXIT.failed, EXIT.unknown])
  // No field can have taken a failure from a run that has failed.
  if (run.code === EXIT.failed || !lesser) return
  const without = await runCase(lesser)
  expect(without.code, message(one, without, run)).toBe(EXIT.unknown)
}

async function expectNoAccusation(one: NumberedCase): Promise<void> {
  const {drawn, lesser} = one
  const run = await runCase(drawn)
  expectExit(isTestable(drawn) ? [EXIT.ok] : [EXIT.ok, EXIT.unknown], one, run)
  const open = claimsWith('open', run)

  if (isTestable(drawn)) {
    expect(open, message(one, run)).toEqual([])
    expect(claimsWith('tested', run), message(one, run)).toContain('power-loss')
  }
  if (drawn.obstacle === 'none' && lesser) {
    const without = await runCase(lesser)
    expectExit([EXIT.ok], one, without)
    const tested = expect.arrayContaining(claimsWith('tested', without))
    expect(claimsWith('tested', run), message(one, without, run)).toEqual(tested)
  }
  if (hindersTracing(drawn) && run.code !== EXIT.ok) {
    expect(open, message(one, run)).not.toEqual([])
    // A run of which nothing is left to test cannot pass.
    if (run.report?.counts.passed === 0) return expect(run.output, message(one, run)).not.toContain('--waive')
    const waived = await runCase(drawn, '--waive', open.join(','))
    expectExit([EXIT.ok], one, waived)
    expect(claimsWith('waived', waived), message(one, waived)).toEqual(open)
    const limits = waived.report?.limits?.filter(({id}) => id === 'waived')
    expect(limits, message(one, waived)).toHaveLength(open.length)
  }
}

/** For a correct server. */
function expectExit(codes: number[], one: NumberedCase, run: CaseRun): void {
  const seen = {code: run.code, accusations: run.output.match(ACCUSATION) ?? []}
  expect(seen, message(one, run)).toEqual({code: expect.toBeOneOf(codes), accusations: []})
}

function claimsWith(result: Claim['result'], {report}: CaseRun): Array<Claim['id']> {
  return report?.claims?.filter(claim => claim.result === result).map(({id}) => id) ?? []
}

function message({number}: NumberedCase, ...runs: CaseRun[]): string {
  const repeat = `To repeat it: CHRONIK_TEST_SIZE=long npx vitest run ${FILE} -t 'case ${number}:'`
  return `${[...runs.map(({transcript}) => transcript), repeat].join('\n')}\n`
}
