import {expect, it} from 'vitest'
import {DEFAULT_SETTINGS} from '../../src/base/contracts/node-config.ts'
import type {EngineNode} from '../../src/engines/api.ts'
import {derivedSettings} from '../../src/engines/defined/derived-settings.ts'

const node = {settings: {...DEFAULT_SETTINGS, 'segment.bytes': 4_096}} as EngineNode<string>
const bytes = ({settings}: EngineNode<string>): number => settings['segment.bytes']

it("lists what an engine makes of chronik's settings, in the broker's terms", async () => {
  const launch: Parameters<typeof derivedSettings>[0] = {
    command: one => ['store', '--sync', '--roll', bytes(one), '--port', 1],
    env: one => ({WAL_BYTES: bytes(one), API_TOKEN: `secret-${bytes(one)}`}),
    config: one => `name: a\n  size: ${bytes(one)}\n`,
  }
  expect(await derivedSettings(launch, node, DEFAULT_SETTINGS)).toEqual(['--roll 4096', 'WAL_BYTES=4096', 'size: 4096'])
})

it('lists nothing for an engine that ignores them', async () => {
  expect(await derivedSettings({command: () => ['store']}, node, DEFAULT_SETTINGS)).toEqual([])
})
