import {createInterface} from 'node:readline'
import {execa} from 'execa'
import {expect} from 'vitest'
import type {StoreKind} from '../../src/search/crash/subjects/adapter/protocol.ts'

/** Requests and their responses. `open` gets its directory when it is sent. */
const DIALOGUES: Record<StoreKind, ReadonlyArray<[string, string]>> = {
  kv: [
    ['keys', 'ok'],
    ['put a 1', 'ok'],
    ['batch b "\\< a b', 'ok'],
    ['get b', 'ok "\\<'],
    ['delete b', 'ok'],
    ['delete b', 'ok'],
    ['maintain', 'ok'],
    ['close', 'ok'],
    ['open', 'ok'],
    ['get a', 'ok b'],
    ['get b', 'ok'],
    ['keys', 'ok a'],
    [`put a ${'x'.repeat(65_000)}`, 'ok'],
    ['get a', `ok ${'x'.repeat(65_000)}`],
    ['pop', 'unsupported'],
  ],
  log: [
    ['read', 'ok'],
    ['voted', 'ok 0 0'],
    ['append 1 a b c', 'ok'],
    ['append 4 d', 'ok'],
    ['append 9 z', 'error'],
    ['vote 5 2', 'ok'],
    ['compact 2', 'ok'],
    ['compact 2', 'ok'],
    ['truncate 3 e', 'ok'],
    ['maintain', 'ok'],
    ['close', 'ok'],
    ['open', 'ok'],
    ['read', 'ok 2 b e'],
    ['voted', 'ok 5 2'],
    ['snapshot 9', 'ok'],
    ['append 10 f', 'ok'],
    ['read', 'ok 10 f'],
    ['keys', 'unsupported'],
  ],
  queue: [
    ['pop', 'ok'],
    ['push a', 'ok'],
    ['push b', 'ok'],
    ['pop', 'ok a'],
    ['maintain', 'ok'],
    ['close', 'ok'],
    ['open', 'ok'],
    ['pop', 'ok b'],
    ['pop', 'ok'],
    ['read', 'unsupported'],
  ],
}

/** Runs a starter in `cwd`, which also holds its store, and checks its response to each kind of request. */
export async function expectProtocol(adapter: string, kind: StoreKind, cwd: string): Promise<void> {
  const dialogue = [
    ['describe', expect.stringMatching(`^ok ${kind} durable`)],
    [`open ${cwd}/absent`, 'error'],
    ['open', 'ok'],
    ...DIALOGUES[kind],
    ['close', 'ok'],
  ]
  const child = execa(adapter, {shell: true, cwd, buffer: false})
  const lines = createInterface({input: child.stdout})[Symbol.asyncIterator]()
  const responses: string[] = []
  // A starter may carry out requests concurrently, so each one waits for the last response.
  for (const [request] of dialogue) {
    child.stdin.write(`${request === 'open' ? `open ${cwd}` : request}\n`)
    responses.push((await lines.next()).value?.replace(/^error .+/, 'error'))
  }
  child.stdin.end()
  await child
  expect(responses).toEqual(dialogue.map(([, response]) => response))
}
