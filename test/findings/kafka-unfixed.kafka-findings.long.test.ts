import {testFindings} from './test-findings.ts'

testFindings('kafka-unfixed')
