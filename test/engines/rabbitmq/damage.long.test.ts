// Compares what `wal verify` predicts for damaged directories with what RabbitMQ does.
import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, beforeAll, expect, it} from 'vitest'
import {expectAgreement, runTrials, tally, tallyText} from '../../helpers/damage-agreement.ts'
import {installRabbitMq, RABBITMQ_SERVER} from '../../helpers/installed-rabbitmq.ts'
import {sampled, sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {RealRabbitMq} from './disk/broker.ts'
import {kindOf, outcomeOf, STATES, UNSEEN_LOSSES, writeStates} from './disk/workload.ts'

const MINUTES = 60_000
const CASES_PER_STATE = sized({long: 20, large: 70})
/** Every so many cases are started in a new VM. */
const COLD_EVERY = 20

let work: string
let rabbitmq: RealRabbitMq
beforeAll(async () => {
  await installRabbitMq()
  work = tempDir()
  rabbitmq = new RealRabbitMq(RABBITMQ_SERVER, work)
  await writeStates(rabbitmq, work)
}, 15 * MINUTES)
afterAll(async () => {
  await rabbitmq.close()
})

it.each(sampled(STATES))('wal verify agrees with RabbitMQ on random damage: %s', {
  timeout: 20 * MINUTES,
}, async state => {
  const dirs = {intact: join(work, state), older: join(work, `${state}-older`)}
  const backlog = JSON.parse(readFileSync(join(work, `${state}.json`), 'utf8'))
  expect(await outcomeOf(rabbitmq, dirs.intact, backlog, 'startWarm')).toEqual({started: true})
  let starts = 0
  const trials = await runTrials(
    dirs,
    dir => outcomeOf(rabbitmq, dir, backlog, ++starts % COLD_EVERY === 0 ? 'start' : 'startWarm'),
    {seed: state, count: CASES_PER_STATE, kindOf},
  )
  const found = await tally(dirs, trials)
  console.log(`RabbitMQ, ${state}: ${tallyText(found)}`)
  expectAgreement(found, UNSEEN_LOSSES)
})
