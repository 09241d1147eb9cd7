import {Flags} from '@oclif/core'
import {CLAIM_IDS} from '../base/contracts/claims.ts'

export const waiveFlag = Flags.option({
  options: CLAIM_IDS,
  multiple: true,
  multipleNonGreedy: true,
  delimiter: ',',
  helpValue: 'CLAIM',
  summary: `pass although this claim could not be tested: ${CLAIM_IDS.join(', ')}`,
})()
