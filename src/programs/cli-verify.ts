// `chronik verify` as one script, which starts from cached bytecode. bin/run.js chooses it.

import VerifyApp from '../commands/verify/app.ts'
import Verify from '../commands/verify/index.ts'
import VerifyLs from '../commands/verify/ls.ts'
import {runCommandLine} from './shared/command-line.ts'

void runCommandLine({verify: Verify, 'verify:app': VerifyApp, 'verify:ls': VerifyLs})
