// The flags that decide which results exit 0.
import {Flags} from '@oclif/core'

export const exitFlags = {
  'allow-partial': Flags.boolean({summary: 'exit 0, and not 3, if the time limit leaves required work open'}),
  strict: Flags.boolean({summary: 'fail on a warning'}),
}
