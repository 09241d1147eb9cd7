import {setFlagsFromString} from 'node:v8'

/**
 * A broker's objects are small and die young, but the buffers that they hold are large. A young generation that stays
 * small frees those buffers soon; an old generation with room to grow is seldom collected under load.
 *
 * To be called after the start: V8 refuses cached bytecode once a flag has changed, also that of Node.js itself.
 */
export function sizeHeapOfNode(): void {
  setFlagsFromString('--semi-space-growth-factor=1')
  setFlagsFromString('--heap-growing-percent=300')
}
