export const REFUSES = 'refuses a log'

/** Log lines of a node about states that show neither in its roles nor on its disk. */
const STATES: ReadonlyArray<readonly [what: string, line: RegExp]> = [
  ['cut a torn end', /^cut \d+ bytes at /],
  ['goes on by its sidecars', /, by its sidecars$/],
  ['installed a snapshot', / installed a snapshot of index /],
  ['compacted by key', / is compacted up to index /],
  ['handed over its leaderships', /^handed over [1-9]/],
  ['rebuilt a log', / is rebuilt up to index /],
  ['changed members', / members: /],
  ['full disk', /^the disk is full/],
  ['ends with its disk', /^disk failed\b/],
  [REFUSES, /^refuses /],
  ['refuses a peer whose disk was replaced', /: its disk was replaced$/],
  ['sees that a peer is dead', / refuses a new one: it is dead$/],
  ['sees that its clock jumped', /^the clock went /],
]

/** The state that a log line reports. */
export function stateOf(line: string): string | undefined {
  return STATES.find(([, says]) => says.test(line))?.[0]
}
