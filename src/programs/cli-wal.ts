// `chronik wal dump` and `wal verify` as one script, which starts from cached bytecode. bin/run.js chooses it.
import WalDump from '../commands/wal/dump.ts'
import WalVerify from '../commands/wal/verify.ts'
import {runCommandLine} from './shared/command-line.ts'

void runCommandLine({'wal:dump': WalDump, 'wal:verify': WalVerify})
