// A broker's objects are small and die young, but the buffers that they hold are large. A young generation that stays
// small frees those buffers soon. It would grow while the program is loaded, so this is imported before all else.
// Once a flag has changed, V8 refuses the cached bytecode of Node.js itself: its large modules are loaded first.
import 'node:crypto'
import 'node:net'
import 'node:tls'
import 'node:zlib'
import {setFlagsFromString} from 'node:v8'

setFlagsFromString('--semi-space-growth-factor=1')
