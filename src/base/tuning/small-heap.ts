import {setFlagsFromString} from 'node:v8'
import {isTuned} from './switch.ts'

/**
 * Walking a file of any size makes short-lived objects as fast as it reads; V8 answers by letting their space grow, to
 * some 80 MB. Nothing of it is needed a moment later, so that the space stays as small as it begins.
 */
export function keepHeapSmall(): void {
  if (isTuned()) setFlagsFromString('--semi-space-growth-factor=1')
}
