import {expect, it} from 'vitest'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import {withDisks} from '../../src/runner/disks.ts'

const OPTIONAL = {cluster: {disk: 'lossy', powerLossOptional: true}} as const
const start = async (powerLoss: boolean) => powerLoss
const refuse = async (powerLoss: boolean) => {
  if (powerLoss) throw new ChronikError('CHRONIK_NOT_APPLICABLE', EXIT.labState, 'cannot trace')
}

it.each([
  [{engine: 'kafka'}, true],
  [{engine: 'nats'}, false],
  [{engine: 'nats', powerLoss: true}, true],
  [{engine: 'nats', engineOptions: {properties: {sync_interval: 'always'}}}, true],
] as const)('optional power loss with %j: %s', async (request, powerLoss) => {
  expect(await withDisks(request, OPTIONAL, start)).toMatchObject({up: powerLoss, powerLoss})
})

it('goes on without power loss only if neither the lab nor the user requires it', async () => {
  expect(await withDisks({}, OPTIONAL, refuse)).toEqual({powerLoss: false, whyNot: 'cannot trace'})
  await expect(withDisks({powerLoss: true}, OPTIONAL, refuse)).rejects.toThrow('cannot trace')
  await expect(withDisks({}, {cluster: {disk: 'lossy'}}, refuse)).rejects.toThrow('cannot trace')
})
