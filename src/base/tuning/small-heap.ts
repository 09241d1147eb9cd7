import {setFlagsFromString} from 'node:v8'
import {isTuned} from './switch.ts'

/**
 * Scanning a file allocates short-lived objects as fast as it reads, so V8 grows the young generation to about 80 MB.
 * None of them survives, so this keeps it at its initial size.
 */
export function keepHeapSmall(): void {
  if (isTuned()) setFlagsFromString('--semi-space-growth-factor=1')
}
