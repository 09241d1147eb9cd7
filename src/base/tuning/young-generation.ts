// A broker's objects are small and short-lived, but hold large buffers, as do those of the supervisor's proxies. A
// small young generation frees those buffers early. It would grow while the program loads, so import this file first.
// After a flag changes, V8 rejects the cached bytecode of Node.js itself, so the built-in modules needed at startup are
// loaded first. They are not imported, because the bundler drops an import that binds no name.
import {setFlagsFromString} from 'node:v8'
import {isTuned} from './switch.ts'

if (isTuned()) {
  for (const name of ['cluster', 'crypto', 'dns', 'fs/promises', 'module', 'net', 'perf_hooks'])
    process.getBuiltinModule(name)
  setFlagsFromString('--semi-space-growth-factor=1')
  // One thread collects such a small generation faster than two, because the second has to be woken and waited for.
  setFlagsFromString('--no-parallel-scavenge')
}
