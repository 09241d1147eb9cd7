// Nearly every command reads cluster.json, so this uses zod/mini, of which the bundler keeps only what is called.
import * as z from 'zod/mini'
import {SECURITY_LEVELS} from '../../../base/contracts/security.ts'
import {isHost} from '../../../engines/attached/command.ts'
import {ATTACHED, ENGINE_NAMES} from '../../../engines/index.ts'

const text = z.string()
const hexId = text.check(z.regex(/^[0-9a-f]{32}$/))
const port = z.int().check(z.gte(1), z.lte(65_535))

/** 0: the address of an attached broker is not known yet. */
const portOrUnknown = z.union([port, z.literal(0)])
const nodesWith = (port: z.ZodMiniType<number>) =>
  z.array(z.object({id: z.int(), directoryId: hexId, kafkaPort: port, raftPort: port})).check(z.minLength(1))

const security = z
  .object({
    level: z.enum(SECURITY_LEVELS),
    ca: text,
    certificate: text,
    key: text,
    users: z.optional(z.array(z.unknown())),
  })
  .check(z.refine(({level, users}) => level === 'tls' || users !== undefined, {path: ['users']}))

const common = {
  name: text,
  clusterId: hexId,
  disk: z.optional(z.literal('lossy')),
  clientHost: z.optional(z.object({listen: text.check(z.refine(isHost)), advertised: text.check(z.refine(isHost))})),
  security: z.optional(security),
  controllers: z.optional(z.array(z.int()).check(z.minLength(1))),
  addedBrokers: z.optional(z.array(z.int())),
  nodes: nodesWith(port),
}

const attached = z.object({
  cwd: text,
  exec: z.object({}),
  nodes: z.array(z.object({node: z.int(), host: text.check(z.refine(isHost)), port: portOrUnknown})),
})

const spec = z.discriminatedUnion('engine', [
  z.object({...common, engine: z.enum(ENGINE_NAMES)}),
  z
    .object({
      ...common,
      nodes: nodesWith(portOrUnknown),
      engine: z.literal(ATTACHED),
      engineOptions: z.object({attached}),
    })
    .check(
      z.refine(({nodes, engineOptions}) => nodes.length === engineOptions.attached.nodes.length, {path: ['nodes']}),
    ),
])

const file = z.object({
  path: text,
  contract: z.object({metadataGroup: text, rules: z.object({}), cannot: z.object({})}),
  ports: z.object({more: z.array(z.int())}),
})
const withEngineFile = z.object({...common, engine: text, engineOptions: z.object({file})})

/** The path of the first invalid field of a cluster.json, such as `nodes.0.kafkaPort`. Unknown fields are allowed. */
export function invalidField(value: {engineOptions?: {file?: unknown}}): string | undefined {
  return (value.engineOptions?.file ? withEngineFile : spec).safeParse(value).error?.issues[0].path.join('.')
}
