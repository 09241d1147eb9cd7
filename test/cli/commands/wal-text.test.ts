// The text of the commands that read files. The files beside this one check what those commands find.

import {mkdirSync, writeFileSync} from 'node:fs'
import {dirname, join} from 'node:path'
import {expect, it} from 'vitest'
import {encodeMetadataCommand} from '../../../src/protocol/wal/metadata-command.ts'
import {encodeSnapshotFile} from '../../../src/protocol/wal/snapshot-file.ts'
import {FLAGS_OFF} from '../../broker/server/metadata/flags-off.ts'
import {orders, Volume} from '../../engines/kafka/disk/volume.ts'
import {withoutTempDirs} from '../../engines/refusal.ts'
import {assumeNoUsers} from '../../engines/remedies/no-users.ts'
import {listing, SegmentBuilder} from '../../engines/wal/fixtures.ts'
import {projectRoot} from '../../helpers/chronik.ts'
import {InProcessHome} from '../in-process.ts'

assumeNoUsers()

const FIXTURES = join(projectRoot, 'test/fixtures')
const home = new InProcessHome()

function write(path: string, bytes: Uint8Array): void {
  mkdirSync(dirname(path), {recursive: true})
  writeFileSync(path, bytes)
}

const topic = {topic: 'orders', topicId: 'x', replicas: [[1], [2], [1]], configs: {}}
const data = encodeMetadataCommand({id: '0123456789abcdef', do: 'create-topic', ...FLAGS_OFF, ...topic})
const segment = (vote = 1) => new SegmentBuilder().head().entry(1, {vote}).entry(1, {vote, data, tag: 3})
for (const node of [1, 2]) {
  const dir = join(home.clusters, `default/node${node}`)
  write(join(dir, 'groups.log'), listing('__raft_metadata/0'))
  write(join(dir, 'wal/__meta/__raft_metadata/0/wal_0_0.log'), segment(node).bytes())
}

const LOGS = {
  short: segment().bytes(),
  tail: segment().entry(1).bytes(),
  'other-tail': segment().entry(2).bytes(),
  committed: segment().entry(1).entry(3).bytes(),
  'other-committed': segment().entry(2).entry(3).bytes(),
  torn: segment().bytes().subarray(0, -10),
  corrupt: segment().bytes().fill(0xff, 946, 947),
}
for (const [name, bytes] of Object.entries(LOGS)) write(join(home.dir, name, 'wal_0_0.log'), bytes)

const confState = {voters: [1, 2, 3], learners: [], votersOutgoing: [], learnersNext: [], autoLeave: false}
const snapshot = encodeSnapshotFile({data: new Uint8Array(5), metadata: {index: 7, term: 2, confState}})
write(join(home.dir, 'orders/snapshot_7_2.snap'), snapshot)

const [, diverged, unreadable] = ['a', 'b', 'c'].map(
  name => new Volume(join(FIXTURES, 'kafka-volume'), join(home.dir, name)),
)
diverged.flip(orders(20), 15, 0x40)
unreadable.flip(orders(20), 70, 0x40)

it.each([
  ['wal dump 2', 0],
  ['wal dump 2 --index 99', 0],
  ['wal dump ./torn --tail 1', 0],
  ['wal dump ./orders/snapshot_7_2.snap', 0],
  ['wal dump FIXTURES/chronik-server/before/node2 --tail 1', 0],
  ['wal dump FIXTURES/kafka/static/n1/orders-0 --index 11', 0],
  ['wal dump ./a --open-transactions', 0],
  ['wal dump 9', 2],
  ['wal dump nothing', 2],
  ['wal dump ./nothing', 2],
  ['wal dump /dev/null', 2],
  ['wal dump 1 --kind entrie', 2],
  ['wal dump 1 --index 3..1', 2],
  ['wal dump 1 --index x', 2],
  ['wal dump 1 --at 5 --tail 1', 2],
  ['wal dump 1 --at -1', 2],
  ['wal ls', 0],
  ['wal verify ./a', 0],
  ['wal verify FIXTURES/chronik-server/before/node2 -t __raft_metadata', 0],
  ['wal verify FIXTURES/wal-images/059-gap/image', 1],
  ['wal verify FIXTURES/wal-images/174-snapshot-missing/image', 1],
  ['wal diff', 0],
  ['wal diff ./committed ./short', 0],
  ['wal diff ./tail ./other-tail', 0],
  ['wal diff ./committed ./other-committed', 1],
  ['wal diff ./short ./corrupt', 3],
  ['wal diff a/orders-0 b/orders-0', 1],
  ['wal diff a/orders-0 c/orders-0', 3],
  ['hardstate', 0],
  ['hardstate 2 --history', 0],
])('%s exits %i', async (line, exitCode) => {
  const {code, stdout, stderr} = await home.run(line.split(' ').map(word => word.replace('FIXTURES', FIXTURES)))
  expect([code, code === 2 ? stdout : stderr]).toEqual([exitCode, ''])
  expect(withoutTempDirs((stdout + stderr).replaceAll(FIXTURES, 'FIXTURES'))).toMatchSnapshot()
})
