// Names the operation to which source lines belong.
import type {OperationCode} from '../../../base/contracts/crash-search.ts'

const ROLE_WORDS: Readonly<Record<OperationCode['role'], string>> = {
  guilty: '',
  lost: 'lost ',
  error: 'failed ',
  handler: "the error handler's ",
  recovery: "the recovery's ",
  crash: "the program's ",
}

/** `write`, or `the recovery's truncate` */
export function operationWords({role, call}: Pick<OperationCode, 'role' | 'call'>): string {
  return `${ROLE_WORDS[role] ?? ''}${call === 'mmap' ? 'write through the mapping' : call}`
}
