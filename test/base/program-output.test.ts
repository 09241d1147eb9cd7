import {describe, expect, it} from 'vitest'
import {explainCommand, explainServer, linesOf, tracebackFrom} from '../../src/base/program-output.ts'

const goroutine = (id: number): string => `goroutine ${id} [running]:
main.(*Store).load(0xc000012345)
\t/src/store.go:${id} +0x1d
created by main.main in goroutine 1
\t/src/main.go:9 +0x25`
const GO = `panic: page 3 is already freed [recovered]
\tpanic: again
${goroutine(1)}`
const RUST = `thread 'main' (4711) panicked at src/store.rs:244:9:
assertion \`left == right\` failed
  left: 1
 right: 2
stack backtrace:
   0: rust_begin_unwind
             at /rustc/library/std/src/panicking.rs:645:5
   1: store::open
note: Some details are omitted, run with \`RUST_BACKTRACE=full\` for a verbose backtrace.`
const PYTHON = `Traceback (most recent call last):
  File "a.py", line 1, in load
    index[key]
    ~~~~~^^^^^
KeyError: 1
During handling of the above exception, another exception occurred:
Traceback (most recent call last):
  File "a.py", line 3, in <module>
    load()
struct.error: short buffer`
const JAVA = `Exception in thread "main" java.lang.IllegalStateException: recovery
\tat a.B.c(B.java:1)
Caused by: a.Wrapped
\tat a.B.d(B.java:2) ~[a.jar:1.0]
Caused by: java.io.EOFException: segment 3
\t... 3 more`
const NODE = `node:fs:448
    return binding.readFileUtf8(path, stringToFlags(options.flag));
                   ^
Error: ENOENT: no such file or directory, open 'db'
    at Object.readFileSync (node:fs:448:20)
    at file:///a.mjs:1:7 {
  errno: -2,
  code: 'ENOENT'
}
Node.js v20.0.0`

describe.each([
  ['Go', GO, 'panic: page 3 is already freed', 1],
  ['Rust', RUST, 'panicked at src/store.rs:244:9: assertion `left == right` failed left: 1 right: 2', 4],
  ['Python', PYTHON, 'struct.error: short buffer', 1],
  ['Java', JAVA, 'java.lang.IllegalStateException: recovery; caused by java.io.EOFException: segment 3', 2],
  ['Node.js', NODE, "Error: ENOENT: no such file or directory, open 'db'", 1],
])('a traceback of %s', (language, printed, error, messageLines) => {
  const text = `opening\n\n${printed}\n${language === 'Go' ? `\n${goroutine(2)}\n` : ''}bye\n`
  const traceback = printed.replaceAll('\t', '    ').split('\n')

  it('is left out of the output of a command', () => {
    const said = explainCommand(text)
    expect(said).toMatchObject({error, traceback})
    expect([said.output[0], said.output.length, said.output.at(-1)]).toEqual(['opening', messageLines + 2, 'bye'])
  })

  it('is found in the log of a server', () => {
    const said = explainServer(linesOf(text))
    expect(said).toMatchObject({error, traceback, isError: true})
    expect(said.output).toHaveLength(messageLines)
  })
})

it("finds the message of a Go panic behind another goroutine's log lines", () => {
  const logged = '{"level":"info","ts":"2026-01-01T10:00:00Z","msg":"added remote peer"}'
  const errorOf = (text: string) => explainServer(linesOf(text)).error
  expect(errorOf(`panic: ${logged}\n${logged}\nnil map\n\n${goroutine(1)}`)).toBe('panic: nil map')
  expect(errorOf(`panic: ${logged}\n\n${goroutine(1)}`)).toBe(`panic: ${logged}`)
})

it.each([
  ["store: s.c:4: load: Assertion `n > 0' failed.\nAborted", "store: s.c:4: load: Assertion `n > 0' failed."],
  ['error: object file is empty\nfatal: loose object is corrupt\nhint: fsck', 'fatal: loose object is corrupt'],
  ['error: bad signature 0x0\ndone', 'error: bad signature 0x0'],
  ['[1] 2026/01/01 10:00:00.123456 [FTL] cannot open the store\nbye', 'cannot open the store'],
  ['2026-01-01T10:00:00.123+01:00 FATAL bad checksum', 'bad checksum'],
  ['F0102 15:04:05.123456    1234 log.cc:12] bad block', 'bad block'],
  ['{"level":"fatal","ts":"10:00:00","msg":"cannot open \\"wal\\"","error":"EOF"}', 'cannot open "wal": EOF'],
  ['time=2026-01-01T10:00:00Z level=fatal msg="no manifest" err=EOF', 'no manifest: EOF'],
  ['[2026-01-01 10:00:00,123] FATAL Exiting\njava.io.IOException: torn', 'Exiting: java.io.IOException: torn'],
  ['Error: cannot open\n\nCaused by:\n    0: bad index\n    1: short read', 'Error: cannot open; caused by short read'],
  ["[Error: EIO: i/o error, write] {\n  code: 'EIO'\n}\n\nNode.js v20.0.0", 'Error: EIO: i/o error, write'],
  ['2026/01/01 10:00:00 open db: invalid database', 'open db: invalid database'],
  ['checking\n\u001b[31mthe write of 10:00:00 is lost\u001b[0m\r\n---', 'the write of 10:00:00 is lost'],
  ['', undefined],
])('finds the error message in %j', (text, error) => {
  const said = explainCommand(text)
  expect([said.error, said.traceback]).toEqual([error, undefined])
})

it('leaves out the place that Node.js prints for an empty source', () => {
  const text = '<anonymous_script>:1\n\n\nSyntaxError: empty\n    at JSON.parse (<anonymous>)\n\nNode.js v20.0.0'
  expect(explainCommand(text).output).toEqual(['SyntaxError: empty'])
})

it('does not take the last line of a program that was killed for its error', () => {
  expect(explainCommand('waiting\n', {hasExited: false})).toEqual({output: ['waiting']})
  expect(explainCommand(PYTHON, {hasExited: false}).error).toBe('struct.error: short buffer')
})

it('keeps an error that later lines would displace, and numbered lines that are no frames', () => {
  const later = Array.from({length: 20}, (_, at) => `${at}: key is missing`)
  const {output} = explainCommand(`fatal: bad index\n${later.map(line => `  ${line}\n`).join('')}`)
  expect(output).toEqual(['fatal: bad index', ...later.slice(-7)])
})

it('keeps both ends of a long traceback', () => {
  const frames = '  File "a.py", line 1, in f\n    f()\n'.repeat(500)
  const {error, traceback = []} = explainCommand(`Traceback (most recent call last):\n${frames}RecursionError: deep`)
  expect(traceback).toHaveLength(60)
  expect([traceback[0], traceback.at(-1)]).toEqual(['Traceback (most recent call last):', error])
})

it('takes the stack from a structured log', () => {
  const line = JSON.stringify({level: 'fatal', msg: 'no wal', stacktrace: 'main.open\n\tmain.go:3'})
  expect(explainServer([line]).traceback).toEqual(['no wal', 'main.open', '    main.go:3'])
})

it('gives the traceback of a thread, whatever follows it', () => {
  expect(tracebackFrom(linesOf(`${JAVA}\nINFO working\n${PYTHON}`))).toHaveLength(JAVA.split('\n').length)
})

it('shows no secret', () => {
  const said = explainCommand(PYTHON.replace(/load\(\)|short buffer/g, 'connect("db://me:hunter22@host")'))
  expect(said.error).toContain('[redacted]')
  expect(JSON.stringify(said)).not.toContain('hunter22')
})

it('continues a message that ends with a colon', () => {
  const log =
    'Exception in thread "main" a.StoreException: Corruption:\n\tno log number\n\tat a.Store.open(Store.java:3)'
  expect(explainCommand(log).error).toBe('a.StoreException: Corruption: no log number')
})
