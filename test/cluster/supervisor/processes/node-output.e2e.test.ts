import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {errorExcerpt} from '../../../../src/cluster/supervisor/processes/node-output.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const dir = tempDir()
const log = join(dir, 'node1.log')

const BEFORE = 'INFO stärting\nERROR peer is unreachable\njava.io.IOException: reset\n'
const GOROUTINES = 'goroutine 7 [select]:\nmain.run()\n\t/src/main.go:9 +0x1d\n\n'.repeat(2_000)
const LOGGED_BY_ERLANG = '2026-01-01 00:00:00.572193+00:00 [error] <0.334.0> BOOT FAILED\n'.repeat(15)

function excerptOf(text: string, from = 0): ReturnType<typeof errorExcerpt> {
  writeFileSync(log, text)
  return errorExcerpt(log, from)
}

// The lines that begin with > are the expected ones.
it.each([
  ['a Go panic', `>panic: tocommit(9) is out of range [recovered]\n\tpanic: again\n\n${GOROUTINES}`],
  ['a fatal error of Go', `unexpected fault address 0x0\n>fatal error: fault\n${GOROUTINES}`],
  [
    'Rust',
    ">thread 'raft' panicked at src/wal.rs:4:9:\n>bad checksum\nnote: run with RUST_BACKTRACE=1\nthread 'main' panicked at src/main.rs:1:1:\nPoisonError\n",
  ],
  ['Rust before 1.73', ">thread 'main' panicked at 'bad checksum', src/wal.rs:4:9\nnote: run with RUST_BACKTRACE=1\n"],
  [
    'Python',
    'Traceback (most recent call last):\n  File "a.py", line 1\nKeyError: 1\n\nDuring handling of the above exception, another exception occurred:\n\nTraceback (most recent call last):\n  File "a.py", line 3\n    load()\n>struct.error: short buffer\nbye\n',
  ],
  [
    'Java',
    '>Exception in thread "main" java.lang.RuntimeException: recovery\n\tat a.B.c(B.java:1)\nCaused by: a.Wrapped\n>Caused by: java.io.EOFException\n\t... 3 more\nINFO shut down\n',
  ],
  ['Node.js', '/a.mjs:1\nthrow new TypeError("x")\n^\n\n>TypeError: x\n    at file:///a.mjs:1:7\n\nNode.js v20.0.0\n'],
  [
    'an Erlang application',
    '>Kernel pid terminated (application_controller) (badmatch)\n\nCrash dump is being written\n',
  ],
  [
    'an Erlang boot',
    '>BOOT FAILED\n===========\n>Exception during startup:\n\n>error:{badmatch,eof}\n    ra_log:init/1\n',
  ],
  [
    'an Erlang boot whose logger writes in between',
    `>BOOT FAILED\n===========\n${LOGGED_BY_ERLANG}>Exception during startup:\n\n>error:{badmatch,eof}\n    ra_log:init/1\n`,
  ],
  ['C++', ">terminate called after throwing an instance of 'std::runtime_error'\n>  what():  short read\n"],
  ['a JSON logger', '>{"level":"fatal","msg":"member has already been bootstrapped"}\n{"level":"info"}\n'],
  ['a text logger', '>[1] 2026/01/01 [FTL] cannot open the store\nbye\n'],
])('quotes the error of %s', (_, marked) => {
  const lines = marked.split('\n').flatMap(line => (line.startsWith('>') ? line.slice(1).trim() : []))
  const at = Buffer.byteLength(BEFORE + marked.slice(0, marked.search(/^>/m)))
  expect(excerptOf(BEFORE + marked.replace(/^>/gm, ''))).toMatchObject({isError: true, at, lines})
})

it('does not quote an error that the process survived, or that of an earlier process', () => {
  expect(excerptOf(`${BEFORE}${'INFO working\n'.repeat(100)}bye\n`)).toMatchObject({isError: false})
  expect(excerptOf('panic: old\nbye\n', 11)).toEqual({isError: false, at: 11, lines: ['bye'], error: 'bye'})
})

it('quotes nothing from a missing log', () => {
  expect(errorExcerpt(join(dir, 'none'), 0)).toEqual({isError: false, at: 0, lines: []})
})
