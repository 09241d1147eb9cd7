import {expect, it} from 'vitest'
import type {AnomalyHarm} from '../../src/base/contracts/anomaly.ts'
import {removedBy} from '../../src/base/contracts/power-loss.ts'
import {described} from '../../src/checks/anomalies/index.ts'
import {revertedLines} from '../../src/lab/reverted-operations.ts'
import {fault} from '../checks/evidence.ts'

const powerLoss = (node: number, path: string, what = 'bytes') =>
  fault({removed: [removedBy(node, [{path, what, bytes: 9}])]})
const FAULTS = [powerLoss(1, 'wal/old.log'), powerLoss(1, 'wal/vote', 'name'), powerLoss(2, 'wal/other')]

function linesFor(nodes: number[], file?: string, harm: AnomalyHarm = 'loss') {
  return revertedLines(described('any', harm, '', {nodes, facts: {place: file && {file}}}), FAULTS)
}

it('names the last power loss of the node as the cause if the anomaly is in its file', () => {
  expect(linesFor([1], 'nodes/n1/wal/vote')).toMatchInlineSnapshot(`
    [
      {
        "label": "cause",
        "text": "a power loss on n1 has undone the creation or rename of wal/vote, which no fsync of the directory wal had followed",
      },
    ]
  `)
})

it('claims no cause for an anomaly in another file', () => {
  expect(linesFor([1], 'nodes/n1/wal/devote')).toMatchObject([{label: 'lost', context: true}])
})

it('says nothing of other nodes, of a timeout, or of a wrong result in no file', () => {
  expect(
    [linesFor([3]), linesFor([1], 'wal/vote', 'timeout'), linesFor([1], undefined, 'wrong result')].flat(),
  ).toEqual([])
})

it('keeps a reverted rename, however many removals were reverted before it', () => {
  const removals = Array.from({length: 9}, (_, at) => ({path: `snapshots/${at}`, what: 'removal', bytes: 0}))
  const rename = {path: 'snapshots/9', what: 'name', bytes: 0}
  expect(removedBy(1, [...removals, rename]).reverted?.[0]).toEqual(rename)
})
