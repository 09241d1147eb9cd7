import {expect, it} from 'vitest'
import {ChronikError, EXIT} from '../../src/base/errors.ts'
import {METADATA_GROUP} from '../../src/base/ids.ts'
import {selectedNodes} from '../../src/cli/selected-nodes.ts'

const nodes = [{id: 1}, {id: 2}, {id: 3}]
const earlierSupervisor = {
  select: () => Promise.reject(new ChronikError('CHRONIK_PROTOCOL', EXIT.labState, 'not supported')),
  snapshot: async () => ({group: METADATA_GROUP, leader: 2, nodes}),
  ask: async () => [],
  close: () => undefined,
}

it.each([
  ['leader', [2]],
  ['followers', [1, 3]],
] as const)('--%s selects %j on the supervisor of an earlier release', async (role, wanted) => {
  expect(await selectedNodes({role}, {nodes} as never, async () => earlierSupervisor as never)).toEqual(wanted)
})
