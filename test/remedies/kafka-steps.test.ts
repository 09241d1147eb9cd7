import {mkdtempSync} from 'node:fs'
import {join} from 'node:path'
import {afterAll, expect, it} from 'vitest'
import {DAMAGE} from '../engines/kafka/disk/damage.ts'
import {Volume} from '../engines/kafka/disk/volume.ts'
import {Home} from '../helpers/chronik.ts'
import {KAFKA_SCENARIOS, VOLUME} from './kafka.ts'
import {printedSteps} from './printed.ts'

const home = new Home()
afterAll(() => home.remove())
const copy = (): Volume => new Volume(VOLUME, mkdtempSync(join(home.dir, 'kafka-')))

it.each(KAFKA_SCENARIOS.filter(({size}) => size === 1))('the first step for one node: $name', async ({
  steps,
  damage,
}) => {
  const {dir} = copy()
  damage(dir)
  expect((await printedSteps(dir))[0]?.id).toBe(steps[0])
})

it.each(DAMAGE)('one node gets a step, and none that needs peers: %s', async (_, __, ___, apply) => {
  const volume = copy()
  apply(volume)
  const ids = (await printedSteps(volume.dir)).flatMap(({id}) => id.split('+'))
  expect(ids).not.toEqual([])
  expect(ids.filter(id => id === 'fetch-metadata' || id === 'replace-replica')).toEqual([])
})

it('finds the only voter in the log if the snapshot and quorum-state are damaged', async () => {
  const volume = copy()
  for (const file of volume.metadata('log').slice(1)) volume.removeSegment(file)
  for (const file of [volume.metadata('checkpoint').at(-1)!, '__cluster_metadata-0/quorum-state'])
    volume.write(file, '')
  const ids = (await printedSteps(volume.dir)).flatMap(({id}) => id.split('+'))
  expect([ids.includes('remove-snapshot'), ids.includes('fetch-metadata')]).toEqual([true, false])
})
