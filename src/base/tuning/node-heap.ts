import {getHeapStatistics, type HeapInfo, setFlagsFromString} from 'node:v8'
import {measureMemory} from 'node:vm'
import {isTuned} from './switch.ts'

/** A node is busy when its buffers have grown or shrunk by `BUSY_BYTES` since the last sample. */
const SAMPLE_MS = {busy: 50, quiet: 250}
const BUSY_BYTES = 32 * 1024
const DEAD_BYTES_MIN = 4 * 1024 * 1024
/** The heap of a node with a few hundred replicas. */
const LARGE_HEAP_BYTES = 16 * 1024 * 1024

/** Tunes garbage collection to the load. V8 rarely collects an old generation that still has space to grow. */
export function tuneNodeHeap(): void {
  if (!isTuned()) return
  setFlagsFromString('--heap-growing-percent=300')
  const watchers = [youngGenerationGrower(), oldBuffersCollector()]
  let lastBytes = 0
  const sample = (): void => {
    const heap = getHeapStatistics()
    const isBusy = Math.abs(heap.external_memory - lastBytes) > BUSY_BYTES
    setTimeout(sample, isBusy ? SAMPLE_MS.busy : SAMPLE_MS.quiet).unref()
    lastBytes = heap.external_memory
    for (const watcher of watchers) watcher(heap)
  }
  sample()
}

/**
 * The young generation stays small by default (young-generation.ts). With many replicas, their in-flight objects do not
 * fit and would be copied repeatedly, costing a tenth of the CPU time of a start.
 */
function youngGenerationGrower(): (heap: HeapInfo) => void {
  let mayGrow = false
  return ({used_heap_size: heapBytes}) => {
    if (mayGrow || heapBytes <= LARGE_HEAP_BYTES) return
    mayGrow = true
    setFlagsFromString('--semi-space-growth-factor=4')
    setFlagsFromString('--parallel-scavenge')
  }
}

/**
 * Records that wait for a disk or a follower reach the old generation, where V8 lets 64 MB of dead buffers accumulate.
 * This triggers a collection after 4 MB, or later when a large heap makes it expensive.
 */
function oldBuffersCollector(): (heap: HeapInfo) => void {
  let leastBytes = Number.POSITIVE_INFINITY
  let isCollecting = false
  return ({external_memory: bytes, used_heap_size: heapBytes}) => {
    if (isCollecting) return
    leastBytes = Math.min(leastBytes, bytes)
    if (bytes - leastBytes < Math.max(DEAD_BYTES_MIN, heapBytes / 3)) return
    isCollecting = true
    void collect().then(() => {
      isCollecting = false
      leastBytes = Number.POSITIVE_INFINITY
    })
  }
}

/**
 * Triggers a regular old-generation collection. `gc()` would also free the hidden classes that have no instance at that
 * moment, and with them all optimised code that reads a message or checks a record.
 */
async function collect(): Promise<void> {
  await measureMemory({execution: 'eager'})
}
