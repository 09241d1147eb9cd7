// The runs of `verify self-test`, one at a time, so that each can be a test of its own.
import {vi} from 'vitest'
import {CONTROLS} from '../../src/broker/plants/controls.ts'
import {type SelfTestRun, startSelfTestRun} from '../../src/run/self-test.ts'
import {CONTROL, type Place, placesOf, SELF_TEST_CASES} from '../../src/run/self-test-plan.ts'
import {tempDir} from '../helpers/temp-dir.ts'

/** The unmodified broker wherever a bug is tested, and each harmless change. */
export const CONTROL_RUNS: Array<Place & SelfTestRun & {name: string}> = [
  ...placesOf([CONTROL, ...SELF_TEST_CASES]).map(place => {
    const words = [place.lab.replace('scenarios/', 'scenario-'), place.step, place.powerLoss && 'power-loss']
    return {...place, name: words.filter(Boolean).join('-')}
  }),
  ...CONTROLS.map(({name, settings}) => ({...CONTROL, name, ...(settings ? {settings} : {plant: name})})),
]

export async function runAt(place: Place, how: SelfTestRun) {
  vi.stubEnv('XDG_STATE_HOME', tempDir())
  const running = startSelfTestRun(place, how, {name: 'test', pid: process.pid})
  return {report: await running.done, dir: running.dir}
}
