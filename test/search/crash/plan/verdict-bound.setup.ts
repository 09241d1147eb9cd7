import fc from 'fast-check'
import {expect} from 'vitest'
import {allowedLoss, losableSteps, NOTHING, ONLY_LENGTH} from '../../../../src/disk/power-loss/states/loss.ts'
import {grows, type Step} from '../../../../src/disk/power-loss/states/step.ts'
import {errorsAt, lastingErrorAt} from '../../../../src/search/crash/plan/injections.ts'
import type {Passed} from '../../../../src/search/crash/subject.ts'
import {coverageOf} from '../../../../src/search/crash/summary/summary.ts'
import {type CrashState, cutOf, endOf, killAt, type Timeline} from '../../../../src/search/crash/trace/timeline.ts'
import {resultOf, searchOn} from '../fake-program.ts'
import {type Design, designs, GeneratedProgram} from '../generated-programs.ts'

/** A kill after each operation and acknowledgement, and the power losses of the manual: none, one, all but one, all. */
function* crashesOf(timeline: Timeline): Generator<CrashState> {
  const disk = timeline.disk(1)
  const operations = timeline.ownSteps(1).map(({operation}) => operation.endedMs)
  const acknowledgements = timeline.acknowledgements().map(({atMs}) => atMs)
  for (const atMs of [...operations, ...acknowledgements].filter(ms => ms > (timeline.origin?.atMs ?? 0))) {
    const kill = killAt(timeline, 1, atMs)
    const losable = losableSteps(disk, cutOf(kill, 1), 'ext4')
    const sets = [[], losable, ...losable.flatMap(one => [[one], losable.filter(other => other !== one)])]
    const choices = [
      ...sets.map(lost => (step: Step) => (lost.includes(step) ? NOTHING : undefined)),
      ...losable.filter(grows).map(zeroed => (step: Step) => (step === zeroed ? ONLY_LENGTH : undefined)),
    ]
    yield kill
    for (const choose of choices)
      yield {...kill, losses: new Map([[1, allowedLoss(disk, cutOf(kill, 1), 'ext4', losable, choose)]])}
  }
}

/** The least that is needed to make the program fail. */
export async function neededFaults(program: GeneratedProgram) {
  const failsIn = async (timeline: Timeline) => {
    for (const state of crashesOf(timeline)) if ((await program.check(state)).result === 'fail') return true
    return false
  }
  const failsAfter = async (error: typeof lastingErrorAt, timeline: Timeline, calls: readonly Step[]) => {
    for (const step of calls) {
      const replay = await program.replay(error(timeline, {node: 1, step}))
      if ('missed' in replay) continue
      // In a recovery, a further crash would be a third fault.
      const hasFailed = timeline.origin
        ? (await program.check(endOf(replay.timeline))).result === 'fail'
        : await failsIn(replay.timeline)
      if (hasFailed) return true
    }
    return false
  }
  const singleErrorAt: typeof lastingErrorAt = (timeline, at) => errorsAt(timeline, at)[0]

  const run = await program.trace()
  const {reads} = run.disk(1)
  if (await failsIn(run)) return 'crash'
  if (await failsAfter(singleErrorAt, run, run.ownSteps(1))) return 'error'
  if (await failsAfter(singleErrorAt, run, reads)) return 'read error'
  if (await failsAfter(lastingErrorAt, run, [...run.ownSteps(1), ...reads])) return 'lasting error'
  for (const state of crashesOf(run)) {
    const {recovery} = (await program.check(state, {wantsTrace: () => true})) as Passed
    if (await failsIn(recovery!)) return 'second crash'
    for (const error of [singleErrorAt, lastingErrorAt])
      if (await failsAfter(error, recovery!, recovery!.disk(1).reads)) return 'read error in a recovery'
  }
  return 'nothing'
}

export async function verdictOn(design: Design, workers = 1) {
  const subjects = Array.from({length: workers}, () => new GeneratedProgram(design))
  const search = await searchOn(subjects, {failFast: true}, () => 0)
  const result = resultOf(search)
  return result === 'pass' ? coverageOf(search).extent : result
}

export async function compare(numRuns: number) {
  const seen = new Set<string>()
  const property = fc.asyncProperty(designs, fc.integer({min: 1, max: 3}), async (design, workers) => {
    const needed = await neededFaults(new GeneratedProgram(design))
    const verdict = await verdictOn(design, workers)
    seen.add(`${needed}: ${verdict}`)
    // It also tries some runs with three faults, so it may fail a program that passes here.
    expect(needed === 'nothing' ? ['every state', 'fail'] : ['fail']).toContain(verdict)
  })
  await fc.assert(property, {seed: 20_270_103, numRuns})
  expect([...seen]).toEqual(
    expect.arrayContaining(['crash: fail', 'error: fail', 'second crash: fail', 'nothing: every state']),
  )
}
