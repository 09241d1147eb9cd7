import {testFindings} from './test-findings.ts'

testFindings('nats')
