import {appendFileSync, statSync} from 'node:fs'
import {encodeStamp, stampsFileOf} from '../../src/cluster/output/stamps.ts'

/** Appends to a node's log as if the bytes had arrived at `wallMs`. */
export function appendStamped(logFile: string, wallMs: number, bytes: string | Uint8Array): void {
  appendFileSync(logFile, bytes)
  appendFileSync(stampsFileOf(logFile), encodeStamp({end: statSync(logFile).size, wallMs}))
}
