// V8 refuses the cached bytecode of Node.js itself while any flag differs from its default, so that each module would
// be compiled from its source. The sizes of the heap are read once, at the start: after that, their flags can go back
// to 0 and the sizes stay. This is imported before all else.
import {setFlagsFromString} from 'node:v8'

for (const flag of process.execArgv) if (/^--.*-space-size=/.test(flag)) setFlagsFromString(flag.replace(/\d+$/, '0'))
