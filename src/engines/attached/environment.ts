// The environment of `--exec` commands.
import type {AttachedOptions} from '../../base/contracts/attached.ts'

type Env = Readonly<Record<string, string | undefined>>

/** Variables that select a daemon, project, cluster or account. */
const TARGET =
  /^(DOCKER_(HOST|CONTEXT|CONFIG|CERT_PATH|TLS|TLS_VERIFY)|COMPOSE_\w+|CONTAINER_(HOST|CONNECTION)|KUBECONFIG|AWS_(PROFILE|REGION|DEFAULT_REGION)|CLOUDSDK_(CONFIG|CORE_PROJECT|ACTIVE_CONFIG_NAME))$/
const SECRET = /PASSW|PASS$|SECRET|TOKEN|CREDENTIAL|JAAS|_KEY$/i
/** Shorter values, such as `1` or `true`, are not secrets, and occur in any text. */
const SECRET_LENGTH_MIN = 6

export function targetsIn(env: Env): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (TARGET.test(name) && value !== undefined ? [[name, value]] : [])),
  )
}

/** `cluster up` in another shell must not send a kill to another daemon, so the targets stay those of `attach`. */
export function commandEnvironment(env: Env, {targets}: AttachedOptions): Env {
  if (!targets) return env
  return {...Object.fromEntries(Object.entries(env).filter(([name]) => !TARGET.test(name))), ...targets}
}

/** Commands and their output go into the journal, and from there into reports. */
export function withoutSecrets(text: string, env: Env, {credentials}: AttachedOptions): string {
  return Object.entries({...env, 'sasl.password': credentials?.login?.password})
    .flatMap(([name, value = '']) => (SECRET.test(name) && value.length >= SECRET_LENGTH_MIN ? value : []))
    .sort((a, b) => b.length - a.length)
    .reduce((rest, secret) => rest.replaceAll(secret, '[hidden]'), text)
}
