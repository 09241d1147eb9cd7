import {expect, it, onTestFinished} from 'vitest'
import {SeededRandom} from '../../../src/base/random.ts'
import type {NodeConfig} from '../../../src/contracts/node-config.ts'
import {freePorts} from '../../../src/supervisor/files/ports.ts'
import {Links} from '../../../src/supervisor/links/links.ts'

it('a link whose responses are blocked names that fault, so healing another does not wait for it', async () => {
  const [a, b, c, d] = (await freePorts(4)).map(port => ({host: '127.0.0.1', port}))
  const doors = {listensAbove: 0, opaqueClients: true, more: []}
  const configs = [
    {node: 1, kafka: a, raft: b, doors, peers: [{node: 2}]},
    {node: 2, kafka: c, raft: d, doors, peers: [{node: 1}]},
  ] as unknown as NodeConfig[]
  const links = Links.of(configs, new SeededRandom(1)) as Links
  onTestFinished(() => links.close())
  await links.hold({fault: 'f1', links: [[2, 1]], clientsIn: [], clientsOut: []})
  expect(await links.probe()).toMatchObject([
    {from: 2, to: 1, seen: 'cut', faults: ['f1']},
    {from: 1, to: 2, seen: 'cut', faults: ['f1']},
    {from: 'clients', faults: []},
    {from: 'clients', faults: []},
  ])
})
