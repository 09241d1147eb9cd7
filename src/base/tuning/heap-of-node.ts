import {getHeapStatistics, type HeapInfo, setFlagsFromString} from 'node:v8'
import {measureMemory} from 'node:vm'
import {isTuned} from './switch.ts'

/** A node is busy when its buffers have grown or shrunk by `BUSY_BYTES` since the last look. */
const LOOK_MS = {busy: 50, quiet: 250}
const BUSY_BYTES = 32 * 1024
const DEAD_BYTES_MIN = 4 * 1024 * 1024
/** A node with some hundred replicas has such a heap. */
const LARGE_HEAP_BYTES = 16 * 1024 * 1024

/** An old generation with room to grow is seldom collected for the sake of its objects. */
export function sizeHeapOfNode(): void {
  if (!isTuned()) return
  setFlagsFromString('--heap-growing-percent=300')
  const watchers = [youngGenerationGrower(), oldBuffersCollector()]
  let lastBytes = 0
  const look = (): void => {
    const heap = getHeapStatistics()
    const isBusy = Math.abs(heap.external_memory - lastBytes) > BUSY_BYTES
    setTimeout(look, isBusy ? LOOK_MS.busy : LOOK_MS.quiet).unref()
    lastBytes = heap.external_memory
    for (const watcher of watchers) watcher(heap)
  }
  look()
}

/**
 * The young generation begins small, and stays so (young-generation.ts). With many replicas, what is under way for all
 * of them does not fit into it: it would be copied again and again, for a tenth of the CPU time of a start.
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
 * Records that waited for a disk or a follower have reached the old generation, where V8 lets 64 MB of dead buffers
 * gather before it looks. Here it is made to look after 4 MB, or later when a large heap makes looking dear.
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
 * Has V8 collect the old generation in the way that it does by itself. `gc()` would also free the shapes of classes
 * that have no instance at that moment, and with them all optimised code that reads a message or checks a record.
 */
async function collect(): Promise<void> {
  await measureMemory({execution: 'eager'})
}
