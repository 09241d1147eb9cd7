import {expect, it} from 'vitest'
import {explainCommand} from '../../../src/base/program-output.ts'
import {crashFramesIn} from '../../../src/disk/source-lines/crash-frames.ts'
import {frameText} from '../../../src/disk/source-lines/frame-text.ts'

const GO = `panic: runtime error: index out of range [7] with length 3

goroutine 1 [running]:
encoding/binary.littleEndian.Uint64(...)
\t/usr/local/go/src/encoding/binary/binary.go:115
example.com/wal.(*Log).replay(0xc000010000, {0xc000012000, 0x3, 0x3})
\t/build/wal/log.go:88 +0x1d
main.main()
\t/build/main.go:12 +0x2a
`
const PYTHON = `Traceback (most recent call last):
  File "/build/adapter.py", line 9, in <module>
    store.load()
  File "/build/store.py", line 3, in load
    json.loads(line)
  File "/usr/lib/python3.11/json/__init__.py", line 346, in loads
    return _default_decoder.decode(s)
json.decoder.JSONDecodeError: Expecting value
`
const JAVA = `Exception in thread "main" java.lang.IllegalStateException: cannot open
\tat org.example.Store.open(Store.java:20)
Caused by: java.nio.BufferUnderflowException
\tat java.base/java.nio.Buffer.nextGetIndex(Buffer.java:710)
\tat org.example.Log.replay(Log.java:41)
\t... 1 more
`
const NODE = `SyntaxError: Unexpected end of JSON input
    at JSON.parse (<anonymous>)
    at load (file:///build/store.mjs:3:27)
    at ModuleJob.run (node:internal/modules/esm/module_job:325:25)
`
const RUST = `thread 'main' panicked at src/log.rs:57:14:
range end index 8 out of range for slice of length 3
note: run with \`RUST_BACKTRACE=1\` environment variable to display a backtrace
`

it.each([
  ['Go', GO, ['log.go:88 in wal.(*Log).replay', 'main.go:12 in main.main']],
  ['Python', PYTHON, ['store.py:3 in load', 'adapter.py:9 in <module>']],
  ['Java', JAVA, ['org/example/Log.java:41 in Log.replay']],
  ['Node.js', NODE, ['store.mjs:3 in load']],
  ['Rust', RUST, ['src/log.rs:57 in panic']],
  ['no crash', 'error: the log is corrupt\n', []],
])('finds the own frames in the output of %s', (_, output, frames) => {
  expect(crashFramesIn(explainCommand(output).traceback ?? []).map(frameText)).toEqual(frames)
})
