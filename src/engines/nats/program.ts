import type {GoProgram} from '../go-program.ts'

export const NATS_SERVER: GoProgram = {
  engine: 'nats',
  title: 'NATS',
  executable: 'nats-server',
  version: /^nats-server: v(\d[\w.+-]*)/,
  latest: '2.15.3',
  // The first release with the `/raftz` endpoint.
  oldest: {release: '2.10.17', lack: 'does not report its Raft state'},
  source: release => ({args: [`github.com/nats-io/nats-server/v2@v${release}`]}),
}
