import {testProgramLabs} from './test-program-labs.ts'

testProgramLabs('other-programs')
