// A speed-up never changes a verdict: each check of a suite ends the same way on the clock that skips and in real time.
import {afterEach, beforeAll, beforeEach, expect, it} from 'vitest'
import {ETCD} from '../../src/engines/etcd/program.ts'
import {installProgram} from '../../src/engines/go-program.ts'
import {NATS_SERVER} from '../../src/engines/nats/program.ts'
import {type Report, verdictsOf} from '../../src/report/report.ts'
import {BrokerHome} from '../helpers/broker-home.ts'
import {hasClock} from '../helpers/clock.ts'
import {sampled} from '../helpers/sized.ts'

const MINUTES = 60_000

let home: BrokerHome
beforeAll(async () => {
  for (const program of [ETCD, NATS_SERVER]) await installProgram(program, {options: {}, log() {}})
}, 20 * MINUTES)
beforeEach(() => {
  home = new BrokerHome()
})
afterEach(() => home.remove())

/** Titles name the nodes that were drawn or elected, so checks are compared by their names. */
const resultsOf = (report: Report) => new Set(verdictsOf(report).map(({check, result}) => `${check}: ${result}`))

const RUNS = [
  [`network --engine etcd@${ETCD.latest} --set consistency=serializable`, 1],
  [`recovery --brief --engine etcd@${ETCD.latest}`, 0],
  [`recovery --brief --engine nats@${NATS_SERVER.latest}`, 0],
] as const

it.runIf(hasClock).for(sampled(RUNS))(
  'verify %s exits with %i either way',
  {timeout: 15 * MINUTES},
  async ([words, exitCode]) => {
    const run = async (flags: string): Promise<Report> =>
      JSON.parse(await home.typed(`verify ${words} --seed 1 ${flags}`, {exitCode}))
    const [skipping, plain] = [await run('--json'), await run('--json --no-shortcuts')]
    expect(skipping.skippedMs).toBeGreaterThan(0)
    expect(plain.skippedMs).toBeUndefined()
    expect(resultsOf(skipping)).toEqual(resultsOf(plain))
  },
)
