import {testFindings} from './test-findings.ts'

// This is the only file of its part.
testFindings('kafka-durability', {concurrent: true})
