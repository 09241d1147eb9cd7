import {testFindings} from './test-findings.ts'

testFindings('others')
