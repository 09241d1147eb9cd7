import {sanitise} from '../../render/sanitise.ts'
import {tildePath} from '../../status-table.ts'
import type {WalSource} from '../sources.ts'

/** `n2`, or the whole path: any part of it may be what identifies the node. */
export function labelOf({node, root}: WalSource): string {
  return node === undefined ? sanitise(tildePath(root)) : `n${node}`
}
