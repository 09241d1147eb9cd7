import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {Pool} from '../../../src/broker/sim/pool.ts'
import {fakeTime} from '../../helpers/fake-time.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const dir = tempDir()

/** A worker that is over with seven events, and then does `what`; the second task it answers at once. */
function worker(what: string): string {
  const path = join(dir, 'worker.mjs')
  writeFileSync(
    path,
    `import {parentPort, workerData} from 'node:worker_threads'
function spin() {
  for (;;) {
    parentPort.postMessage({trace: []})
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10)
  }
}
parentPort.on('message', task => {
  if (task.seed === 2) {
    Atomics.store(workerData.pulse, 0, 48_000)
    return parentPort.postMessage({done: {...task, violations: []}})
  }
  if (task.seed === 3) spin()
  Atomics.store(workerData.pulse, 0, 7)
  ${what}
})`,
  )
  return path
}

/** Its clock advances only while a worker is in `spin`, so a worker can take any time to start. */
function timedPool(what: string): {pool: Pool; run(seed: number): ReturnType<Pool['run']>} {
  let nowMs = 0
  fakeTime(() => nowMs)
  const pool = new Pool(worker(what), 1, 500)
  const advance = (): void => {
    nowMs += 100
  }
  return {pool, run: seed => pool.run({seed}, advance)}
}

it('a run of which one event never ends fails, and the next one gets another worker', async () => {
  const {pool, run} = timedPool('spin()')
  const [spins, next] = await Promise.all([run(1), run(2)])
  await pool.close()
  expect(spins.violations).toMatchObject([{check: 'no-unexpected-exit', event: 8}])
  expect([spins.seed, spins.schedule.format]).toEqual([1, 'chronik-schedule-1'])
  expect(next.violations).toEqual([])
})

it('a run that gets no CPU is not taken for one that never ends', async () => {
  const answersLate = 'setTimeout(() => parentPort.postMessage({done: {...task, violations: []}}), 1_000)'
  fakeTime(Date.now, 0)
  const pool = new Pool(worker(answersLate), 1, 100)
  expect((await pool.run({seed: 1})).violations).toEqual([])
  await pool.close()
})

it('the events of a run are counted from its own beginning', async () => {
  const {pool, run} = timedPool('')
  const [, spins] = await Promise.all([run(2), run(3)])
  await pool.close()
  expect(spins.violations[0].event).toBe(1)
})

it('a run that ends with an error of its own is refused', async () => {
  const pool = new Pool(worker("throw new Error('no such plant')"), 1)
  await expect(pool.run({seed: 1})).rejects.toThrow('no such plant')
  await pool.close()
})
