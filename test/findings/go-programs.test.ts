import {testProgramLabs} from './test-program-labs.ts'

testProgramLabs('go-programs')
