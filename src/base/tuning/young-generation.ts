// A broker's objects are small and die young, but the buffers that they hold are large. A young generation that stays
// small frees those buffers soon. It would grow while the program is loaded, so this is imported before all else.
// The proxies of the supervisor allocate in the same way.
// Once a flag has changed, V8 refuses the cached bytecode of Node.js itself: what a start uses is loaded first.
// Not by `import`, because the bundler drops an import that binds no name.
import {setFlagsFromString} from 'node:v8'
import {isTuned} from './switch.ts'

if (isTuned()) {
  for (const name of ['cluster', 'crypto', 'dns', 'fs/promises', 'module', 'net', 'perf_hooks'])
    process.getBuiltinModule(name)
  setFlagsFromString('--semi-space-growth-factor=1')
  // One thread collects such a small generation faster than two, because the second has to be woken and waited for.
  setFlagsFromString('--no-parallel-scavenge')
}
