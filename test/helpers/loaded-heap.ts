// A program that treats its heap as a node under load does: it checks batches, and its buffers grow old before they
// die. It ends after eight collections of the old generation, and prints the most memory that buffers have taken.
import {constants, PerformanceObserver} from 'node:perf_hooks'
import {tuneNodeHeap} from '../../src/base/tuning/node-heap.ts'
import {checkBatch, encodeBatch} from '../../src/protocol/kafka/record-batch.ts'

const batch = encodeBatch({records: Array.from({length: 100}, () => ({value: new Uint8Array(100), timestamp: 0}))})
const waiting: Uint8Array[] = []
let collections = 0
let mostBytes = 0

new PerformanceObserver(list => {
  for (const {detail} of list.getEntries() as unknown as Array<{detail: {kind: number}}>)
    if (detail.kind === constants.NODE_PERFORMANCE_GC_MAJOR) collections++
}).observe({entryTypes: ['gc']})

tuneNodeHeap()
const load = setInterval(() => {
  for (let n = 0; n < 200; n++) checkBatch(batch)
  if (waiting.push(new Uint8Array(256 * 1024)) > 16) waiting.shift()
  mostBytes = Math.max(mostBytes, process.memoryUsage().arrayBuffers)
  if (collections < 8) return
  clearInterval(load)
  process.stderr.write(`${mostBytes}\n`)
}, 10)
