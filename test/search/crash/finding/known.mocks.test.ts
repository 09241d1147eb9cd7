import {expect, it, vi} from 'vitest'
import type {CrashSignature, KnownFinding} from '../../../../src/base/contracts/accepted-findings.ts'
import type {Judgement} from '../../../../src/checks/verdict.ts'
import {CrashSearch} from '../../../../src/search/crash/search.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'
import {FakeSubject, store} from '../fake-program.ts'

// The fake program has no stacks.
vi.mock('../../../../src/search/crash/finding/callers.ts', async original => ({
  ...(await original()),
  callPathOf: () => 'save < main',
}))

/** The verdicts after that on the trace. */
async function verdictsOf(known: KnownFinding[]): Promise<Judgement[]> {
  const verdicts: Judgement[] = []
  const ignored = {note() {}, time() {}, emit() {}, rerun: String, signal: new AbortController().signal}
  await new CrashSearch(async () => new FakeSubject(store('manifest in place')), {
    ...ignored,
    runDir: tempDir(),
    known,
    failFast: true,
    jobs: 2,
    judged: (_, one) => verdicts.push(one),
  }).check()
  return verdicts.slice(1)
}

it.each([
  ['manifest', 'listed'],
  ['log', undefined],
])('with a known bug in the file %s, labels the finding as %s, and fails', async (file, id) => {
  const [{signature}] = await verdictsOf([])
  const {harm, ...site} = signature as Required<CrashSignature>
  const known = [{id: 'listed', text: '', signature: {...site, harms: [harm], callPath: 'save', file}}]
  expect(await verdictsOf(known)).toMatchObject([{result: 'fail', finding: {details: {known: id}}}])
})
