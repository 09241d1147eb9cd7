import {readFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {lacksOfEngine} from '../../../src/base/contracts/capabilities.ts'
import {embedded} from '../../../src/engines/built-in.ts'
import {engineFrom} from '../../../src/engines/defined/engine.ts'
import {validated} from '../../../src/engines/defined/validate.ts'
import {embeddedDefinition} from '../../../src/engines/embedded/index.ts'
import {scriptedConfig} from '../../helpers/scripted-node.ts'
import {tempDir} from '../../helpers/temp-dir.ts'

const FILE = '/embedded.ts'

it("passes the validation of a user's file, and has the same faults and capabilities as one", async () => {
  const asFile = engineFrom('embedded.ts', validated(embeddedDefinition, FILE), FILE)
  const {cannot, offers, crashPoints} = embedded.contract
  expect(asFile.contract).toMatchObject({offers, crashPoints})
  expect([asFile.contract.cannot, cannot]).toEqual([{}, {}])
  const dir = tempDir()
  const launches = [asFile, embedded].map(engine => engine.launch(scriptedConfig(dir), {dir, options: {}}))
  const [ofFile, builtIn] = await Promise.all(launches)
  expect(ofFile).toEqual(builtIn)
  expect(builtIn.args.at(-1)).toBe(join(dir, 'node1.conf'))
  expect((await asFile.definition.plants?.())?.length).toBeGreaterThan(50)
})

// Without it, a replaced node opens the replicas of its old disk.
it('tells a node the directory id that the supervisor expects, even if its disk was wiped', async () => {
  const dir = tempDir()
  const directoryId = 'ab'.repeat(16)
  await embedded.launch({...scriptedConfig(dir), directoryId}, {dir, options: {}})
  expect(JSON.parse(readFileSync(join(dir, 'node1.conf'), 'utf8'))).toMatchObject({directoryId})
})

it.each([
  ['crashPoints', 'crash-points'],
  ['plants', 'plants'],
  ['repair', 'repair'],
  ['repair', 'wal-format'],
  ['simulatedDisk', 'simulated-disk'],
  ['reconfiguration', 'reconfiguration'],
  ['reports', 'state-hash'],
] as const)('without %s it lacks %s, and the reason names that member', (member, need) => {
  expect(lacksOfEngine(embedded.contract)[need]).toBeUndefined()
  const {contract} = engineFrom('without', {...embeddedDefinition, [member]: undefined})
  expect(lacksOfEngine(contract)[need]).toContain(`\`${member}\``)
})

it('without setClock and without the shared clock it lacks clock, and the reason names that member', () => {
  const lacked = (changes: object) =>
    lacksOfEngine(engineFrom('without', {...embeddedDefinition, intercept: false, ...changes}).contract).clock
  expect(lacked({})).toBeUndefined()
  expect(lacked({setClock: undefined})).toContain('`setClock`')
})
