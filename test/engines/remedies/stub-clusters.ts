// The brokers' tools as stubs, on a cluster whose state is a few files. Like the real ones, they reject a change that has
// been made already.
import {mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync} from 'node:fs'
import {join} from 'node:path'
import {CLUSTER_ID} from '../kafka/disk/broker.ts'
import type {Stubs} from './shell.ts'

/** Matches the calls of a tool that change something. */
const CHANGE = /^(?!.*--help).* (member (add|remove)|restore|stream (add|rm)|\w+_member|forget\w+|join\w+) /

/** Each stub fails while the file `down` exists, unless it is asked for help. */
const TOOLS: Record<string, string> = {
  chronik: '',
  etcdctl: `case "$*" in
  *json) echo "{\\"header\\":{\\"cluster_id\\":$(cat cluster-id),";;
  *list*) cat member 2> /dev/null; echo "b2, started, n2, http://p2, http://c2, false";;
  *status*) echo "http://c2, b2, 3.7.5";;
  *remove*) grep -q "^$5," member && rm member;;
  *add*) test ! -e member && echo "c3, unstarted, , $7, , false" > member;;
esac`,
  etcdutl: `while [ "$1" != --data-dir ]; do shift; done
test ! -e "$2" && mkdir -p "$2/member/wal" "$2/member/snap" &&
  echo new > "$2/member/snap/db" && echo new > "$2/member/wal/0.wal"`,
  nats: `case "$*" in
  *' ls '*) test ! -e stream || echo orders;;
  *request*) cat groups; echo '{}';;
  *' rm '*) test -e stream && rm stream;;
  *' add '*) echo created > stream;;
  *restore*) test ! -e stream && echo restored > stream;;
esac`,
  'kafka-topics.sh': `for topic in orders pair; do
  printf '\\tTopic: %s\\tPartition: 0\\tLeader: 1\\tReplicas: 0,1\\tIsr: 1\\tElr: \\n' $topic; done`,
  'kafka-metadata-quorum.sh': `printf '%s\\n' '0 a 5 4 1 1 Follower' '1 b 9 0 1 1 Leader' '2 c 9 0 1 1 Follower'`,
  rabbitmqctl: `case "$*" in
  *'list_members().') echo "[$(cat node 2> /dev/null)n2@localhost]";;
  *forget*) test -e node && rm -f node replica;;
  *join*) printf n1@localhost, > node;;
esac`,
  'rabbitmq-queues': `case "$*" in
  *status*) printf '│ %s@localhost │ %s │ voter │\\n' n1 noproc n2 leader n3 follower;;
  *delete*) rm -f replica;;
  *add*) test -e node && echo new > replica;;
esac`,
}
export const TOOL_NAMES = Object.keys(TOOLS)

export class StubCluster {
  readonly #dir: string
  readonly #stubs: Stubs
  readonly #script: string

  /** The IDs in the cluster are those that `script` expects. */
  constructor(stubs: Stubs, script: string) {
    this.#dir = join(stubs.dir, 'cluster')
    this.#stubs = stubs
    this.#script = script
    this.reset()
  }

  reset(): void {
    const all = (pattern: RegExp): string[] => [...this.#script.matchAll(pattern)].map(([, value]) => value)
    const [id, name, urls] = [/member remove (\w+)/g, /member add (\w+)/g, /--peer-urls (\S+?);;/g].map(
      pattern => all(pattern)[0],
    )
    const files = {
      'cluster-id': all(/"cluster_id":(\d+)/g).join(),
      member: `${id}, started, ${name}, ${urls}, http://c1, false\n`,
      groups: all(/("raft_group":"[^"]+","leader":")/g).join('\n'),
      stream: 'damaged',
      node: 'n1@localhost,',
      replica: 'damaged',
    }
    rmSync(this.#dir, {recursive: true, force: true})
    mkdirSync(this.#dir)
    for (const [file, text] of Object.entries(files)) writeFileSync(join(this.#dir, file), text)
    const common = `case "$*" in *--help) echo "\${0##*/} $* --bump-revision"; exit;; esac\ncd '${this.#dir}'`
    for (const [tool, script] of Object.entries(TOOLS)) {
      const isLocal = tool === 'chronik' || tool === 'etcdutl'
      this.#stubs.add(tool, `${common}\n${isLocal ? '' : 'test ! -e down || exit 1'}\n${script}`)
    }
    this.#stubs.takeCalls()
  }

  goDown(): void {
    writeFileSync(join(this.#dir, 'down'), '')
  }

  /** The calls since the last time that were meant to change something. */
  takeChanges(): string[] {
    return this.#stubs.takeCalls().filter(call => CHANGE.test(call))
  }

  state(): Record<string, string> {
    return Object.fromEntries(readdirSync(this.#dir).map(name => [name, readFileSync(join(this.#dir, name), 'utf8')]))
  }
}

/** The variables of all steps, for a recording that is unpacked in `work`. */
export function variablesFor(broker: string, work: string): Record<string, string> {
  return {
    BACKUP: join(work, broker === 'NATS' ? 'backup' : 'backup.db'),
    BOOTSTRAP: 'address',
    CLUSTER_ID,
    ENDPOINTS: 'endpoints',
    FLAGS: join(work, 'flags'),
    NATS_URL: 'url',
    OTHER_NODE: 'n2',
  }
}
