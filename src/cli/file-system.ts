import {Flags} from '@oclif/core'
import {FILE_SYSTEM_MODELS} from '../contracts/power-loss.ts'

/** `--file-system`, for every command that simulates power losses. */
export const fileSystemFlag = Flags.option({
  options: FILE_SYSTEM_MODELS,
  helpValue: 'ext4|posix',
  summary:
    'what a power loss can leave. ext4: only what ext4 can. posix: also directory changes undone that ext4 has committed',
})
