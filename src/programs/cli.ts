// `chronik`: finds the command that is meant, and runs it. Only one command's module is ever loaded.
import {runCommandLine} from './shared/command-line.ts'

await runCommandLine()
