import {expect, it} from 'vitest'
import {MetadataImage} from '../../../../src/broker/server/metadata/image.ts'
import type {MetadataMachine} from '../../../../src/broker/server/metadata/machine.ts'
import {register} from '../../../../src/broker/server/metadata/registration.ts'
import type {MetadataCommand} from '../../../../src/protocol/wal/metadata-command.ts'
import {FakeClock} from '../../../helpers/fake-clock.ts'

it('registration: a node that is refused tries once a second, until it is admitted', async () => {
  const clock = new FakeClock()
  const image = new MetadataImage([1, 2, 3])
  image.apply({id: 'a', do: 'retire-broker', node: 2, returns: true})
  let proposals = 0
  const propose = async (command: MetadataCommand) => {
    proposals++
    return image.apply(command)
  }
  const broker = {node: 2, directoryId: 'new', host: 'h', port: 2}
  const registered = register(clock, {image, propose} as unknown as MetadataMachine, broker, () => proposals > 100)
  await clock.advance(2_999)
  expect(proposals).toBe(3)
  image.apply({id: 'a', do: 'admit-broker', node: 2, directoryId: 'new'})
  await clock.advance(1)
  await registered
  expect([proposals, image.brokers.get(2)]).toMatchObject([4, broker])
})
