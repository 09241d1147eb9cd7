// A signature as files store it.
import * as z from 'zod'
import {SIGNATURE_FAULTS} from '../../../base/contracts/accepted-findings.ts'
import {HARMS} from '../../../base/contracts/crash-search.ts'
import {PATTERNS} from '../diagnosis/patterns.ts'

const text = z.string().min(1)
const pattern = z.enum<string[]>([...PATTERNS])

export const crashSignatureSchema = z.strictObject({
  cause: pattern.optional(),
  resembles: pattern.optional(),
  call: text.optional(),
  file: text.optional(),
  fault: z.enum(SIGNATURE_FAULTS),
  harm: z.enum(HARMS),
  workload: text.optional(),
  anomalies: z.array(text).optional(),
  requests: z.array(text).optional(),
  during: z.array(text).optional(),
  callPaths: z.array(text).optional(),
  intermittent: z.literal(true).optional(),
  beforeFirstAcknowledgement: z.literal(true).optional(),
})
