import {Flags} from '@oclif/core'
import {FILE_SYSTEM_MODELS} from '../base/contracts/power-loss.ts'

/** `--file-system`, for every command that simulates power losses. */
export const fileSystemFlag = Flags.option({
  options: FILE_SYSTEM_MODELS,
  helpValue: 'ext4|xfs|posix',
  summary:
    'what a power loss can leave: only what one file system can, or all that POSIX permits (default: what ext4 or XFS can)',
})
