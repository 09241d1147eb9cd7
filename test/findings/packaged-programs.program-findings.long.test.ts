import {testProgramLabs} from './test-program-labs.ts'

testProgramLabs('packaged-programs')
