// `chronik cluster up` as one script, which starts from cached bytecode. bin/run.js chooses it.
import ClusterUp from '../commands/cluster/up.ts'
import {runCommandLine} from './shared/command-line.ts'

void runCommandLine({'cluster:up': ClusterUp})
