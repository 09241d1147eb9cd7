// A script refuses while a process uses the directory, and `wal verify` says so first.
import {it} from 'vitest'
import {block, dir, expectFound, idleServer, start, WAIT} from './users.setup.ts'

it('finds a descriptor', async () => {
  await expectFound(await start('sh', '-c', `exec 3< "$0"; ${WAIT}`, block))
})

it('finds an idle NATS server by a flag', async () => {
  await expectFound(await idleServer('-js', '-sd', dir))
})
