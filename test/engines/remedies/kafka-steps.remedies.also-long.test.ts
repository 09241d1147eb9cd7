import {afterAll, expect, it} from 'vitest'
import {Home} from '../../helpers/chronik.ts'
import {sized} from '../../helpers/sized.ts'
import {tempDir} from '../../helpers/temp-dir.ts'
import {DAMAGE} from '../kafka/disk/damage.ts'
import {Volume} from '../kafka/disk/volume.ts'
import {KAFKA_SCENARIOS, VOLUME} from './kafka.ts'
import {assumeNoUsers} from './no-users.ts'
import {verified} from './printed.ts'

assumeNoUsers()

const home = new Home()
afterAll(() => home.remove())
const copy = (): Volume => new Volume(VOLUME, tempDir(home.dir))

/** The ids of the remedies of each step that `wal verify` suggests. */
async function stepsFor(dir: string): Promise<string[][]> {
  const [{nextSteps = []}] = (await verified(dir)).files
  return nextSteps.map(({remedies = []}) => [...remedies])
}

const some = <T>(cases: readonly T[]): T[] => cases.filter((_, at) => at % sized({ci: 4, long: 1}) === 0)

it.each(some(KAFKA_SCENARIOS.filter(({size}) => size === 1)))('the first step for one node: $name', async ({
  steps,
  damage,
}) => {
  const {dir} = copy()
  damage(dir)
  expect((await stepsFor(dir))[0]?.join('+')).toBe(steps[0])
})

it.each(some(DAMAGE))('one node gets a step, and none that needs peers: %s', async (_, __, ___, apply) => {
  const volume = copy()
  apply(volume)
  const steps = await stepsFor(volume.dir)
  expect(steps).not.toEqual([])
  expect(steps.flat().filter(id => id === 'fetch-metadata' || id === 'replace-replica')).toEqual([])
})

it('finds the only voter in the log if the snapshot and quorum-state are damaged', async () => {
  const volume = copy()
  for (const file of volume.metadata('log').slice(1)) volume.removeSegment(file)
  for (const file of [volume.metadata('checkpoint').at(-1)!, '__cluster_metadata-0/quorum-state'])
    volume.write(file, '')
  const ids = (await stepsFor(volume.dir)).flat()
  expect([ids.includes('remove-snapshot'), ids.includes('fetch-metadata')]).toEqual([true, false])
})
