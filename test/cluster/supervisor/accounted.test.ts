import {describe, expect, it} from 'vitest'
import {ChronikError, EXIT} from '../../../src/base/errors.ts'
import {timeoutClock} from '../../../src/base/io/node/timeout-clock.ts'
import {accounted} from '../../../src/cluster/supervisor/accounted.ts'

/** No timer and no answer is heard meanwhile, as on a machine that gives no time. */
function standStill(ms: number): void {
  for (const untilMs = performance.now() + ms; performance.now() < untilMs; );
}

/** Waits for a fact that comes 30 ms after the machine has time again, and gives up after 200 ms. */
async function waitThroughStandStill(): Promise<string | undefined> {
  let fact: string | undefined
  const found = timeoutClock.until(() => fact, {withinMs: 200, everyMs: 5})
  await new Promise(resolve => setTimeout(resolve, 20))
  standStill(500)
  setTimeout(() => {
    fact = 'leads'
  }, 30)
  return found
}

describe('waits of the supervisor', () => {
  it('a wait that ran out while the machine gave no time goes on, and says so with figures', async () => {
    const told: string[] = []
    expect(await accounted(waitThroughStandStill, words => told.push(words))).toBe('leads')
    expect(told).toEqual([expect.stringMatching(/\d+ %.* \d+ ms/)])
  })

  it('an error after such a wait says so too, and keeps its reason and its next command', async () => {
    const details = {next: 'chronik status', reason: 'no quorum'}
    const fails = async (): Promise<never> => {
      await waitThroughStandStill()
      throw new ChronikError('CHRONIK_NO_LEADER', EXIT.environment, 'No leader.', details)
    }
    const error = await accounted(fails, () => undefined).catch((e: unknown) => e)
    expect(error).toMatchObject({code: 'CHRONIK_NO_LEADER', exitCode: EXIT.environment, ...details})
    expect((error as Error).message).toMatch(/^No leader\b.*\d+ %.* \d+ ms/)
  })
})
