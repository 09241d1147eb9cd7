import {writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {expect, it} from 'vitest'
import {describePanic, panicIn} from '../../../../src/cluster/supervisor/processes/node-panics.ts'
import {tempDir} from '../../../helpers/temp-dir.ts'

const dir = tempDir()

const HARMLESS = `ERROR peer is unreachable
java.net.ConnectException: Connection refused
\tat com.example.Rpc.send(Rpc.java:10)
org.apache.kafka.common.errors.FencedLeaderEpochException: stale
\tat kafka.Log.read(Log.scala:3)
java.lang.IllegalStateException: the call failed
\tat com.example.Rpc.send(Rpc.java:11)
Caused by: java.nio.channels.ClosedChannelException
\t... 3 more
Traceback (most recent call last):
  File "/app/rpc.py", line 4, in send
ConnectionRefusedError: [Errno 111] Connection refused
TypeError: fetch failed
    at send (/app/rpc.js:1:2)
Error: read ECONNRESET
    at TCP.onStreamRead (node:internal/stream_base_commons:217:20)
Error: a line without a stack
`

function found(output: string): string | undefined {
  const log = join(dir, 'node.log')
  writeFileSync(log, `${HARMLESS}${output}\n${'INFO still running\n'.repeat(300)}${HARMLESS}`)
  const panic = panicIn(log, 0)
  return panic && describePanic(panic)
}

it('the stack traces of a node whose peer is down are no panic', () => {
  expect(found('')).toBeUndefined()
})

it.each([
  [
    'panic: index out of range\n\ngoroutine 7 [running]:\nruntime.goPanicIndex()\n\t/go/runtime/panic.go:1 +0x1\nmain.apply()\n\t/src/raft.go:937 +0x1d',
    'panic: index out of range (/src/raft.go:937)',
  ],
  [
    'http: panic serving 127.0.0.1:5: nil map\ngoroutine 7 [running]:\nnet/http.(*conn).serve.func1()\n\t/go/server.go:18 +0xb\npanic({0x6})\n\t/go/panic.go:7 +0x1\nmain.put()\n\t/src/kv.go:12 +0x2',
    'http: panic serving 127.0.0.1:5: nil map (/src/kv.go:12)',
  ],
  [
    'panic: {"level":"info","msg":"added peer"}\nnil map\n\ngoroutine 7 [running]:\nmain.apply()\n\t/src/raft.go:937 +0x1d',
    'panic: nil map (/src/raft.go:937)',
  ],
  ["thread 'raft' panicked at src/node.rs:455:17:\nbad role", "thread 'raft' panicked at src/node.rs:455:17: bad role"],
  ["kv: log.c:31: append: Assertion `n > 0' failed.", "kv: log.c:31: append: Assertion `n > 0' failed."],
  [
    'Traceback (most recent call last):\n  File "/app/main.py", line 1, in run\n    go()\n  File "/app/log.py", line 104, in go\nKeyError: \'socket\'',
    "KeyError: 'socket' (/app/log.py:104)",
  ],
  [
    'Exception in thread "connector" a.Failed: x\n\tat a.B.c(B.java:1)\nCaused by: a.Gap: 7\n\tat java.base/java.util.List.get(List.java:2)\n\tat a.Log.get(Log.java:88)',
    'Exception in thread "connector" a.Failed: x; Caused by: a.Gap: 7 (Log.java:88)',
  ],
  [
    'java.lang.NullPointerException: "connection" is null\n\tat a.Node.step(Node.java:5) ~[a.jar:1]',
    'java.lang.NullPointerException: "connection" is null (Node.java:5)',
  ],
  [
    'TypeError: x is undefined\n    at step (file:///app/raft.js:9:3)',
    'TypeError: x is undefined (file:///app/raft.js:9)',
  ],
  ['FATAL log.go:50 short record', 'FATAL log.go:50 short record'],
])('finds %j long before the end of the log', (output, expected) => {
  expect(found(output)).toBe(expected)
})

it('quotes no control character, no password and no part of a word', () => {
  expect(found('panic: \u001b[31mamqp://me:hunter2@db\u0007')).toBe('panic: amqp://me:[redacted]@db\ufffd')
  expect(found(`panic: ${'x '.repeat(140)}${'secret'.repeat(9)}`)).toMatch(/x …$/)
})
