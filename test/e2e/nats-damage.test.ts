// Compares the predictions of `wal verify` with real starts of NATS. Installs it, which needs Go.
import {cpSync, mkdtempSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {sameJson} from '../../src/base/same-json.ts'
import type {RecoveredLog} from '../../src/engines/api.ts'
import {findProgram, installProgram} from '../../src/engines/go-program.ts'
import {readStore} from '../../src/engines/nats/disk/index.ts'
import {NATS_SERVER} from '../../src/engines/nats/program.ts'
import {RealNats} from '../engines/nats/real-nats.ts'
import {Home} from '../helpers/chronik.ts'
import {expectAgreement, runTrials, tally, tallyText} from '../helpers/damage-agreement.ts'
import {sized} from '../helpers/sized.ts'

const FAILURE = /\[FTL\] (.*)|^panic: (.*)/m
/** Without its newest block, or with an older copy of it, a store looks as it did at an earlier time. */
const UNDETECTABLE = /^(older|delete) \S+\.blk/
const home = new Home()
beforeAll(() => installProgram(NATS_SERVER, {options: {}, log() {}}), 600_000)
afterAll(() => home.remove())

/** The logs that are missing, or have other contents. Terms are left out, because a lone server raises them. */
function changed(expected: readonly RecoveredLog[], found: readonly RecoveredLog[]): string[] {
  const contents = (log: RecoveredLog | undefined) => log && [log.end, log.counters, log.records]
  const isKept = (log: RecoveredLog) => sameJson(contents(log), contents(found.find(({name}) => name === log.name)))
  return expected.filter(log => !isKept(log)).map(({name}) => name.replace(/ of \d.*/, ''))
}

it.each([
  ['clustered', 3, sized({long: 40, large: 200})],
  ['standalone', 1, sized({long: 30, large: 100})],
] as const)('wal verify agrees with a %s server on random damage', {timeout: 900_000}, async (mode, size, count) => {
  const work = mkdtempSync(join(home.dir, mode))
  const nats = new RealNats(findProgram(NATS_SERVER, {}), work, size)
  const dirs = await nats.write()
  cpSync(dirs.intact, join(work, 'unchanged'), {recursive: true})
  const {logs: expected = [], output} = await nats.recover(join(work, 'unchanged'))
  expect(expected.length, output).toBeGreaterThanOrEqual(3)
  expect(readStore(dirs.intact).nextSteps).toEqual([])

  const start = async (dir: string) => {
    const {logs, output} = await nats.recover(dir)
    if (!logs) return {started: false, note: FAILURE.exec(output)?.slice(1).join('') ?? 'its recovery does not end'}
    const lost = changed(expected, logs)
    return {started: true, lostData: lost.length > 0, note: lost.join(', ') || undefined}
  }
  const found = await tally(dirs, await runTrials(dirs, start, {count}))
  console.log(`NATS ${NATS_SERVER.latest}, ${mode}: ${tallyText(found)}`)
  expectAgreement(found, UNDETECTABLE)
})
