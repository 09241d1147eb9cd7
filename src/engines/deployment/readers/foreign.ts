// Formats that chronik does not read, and whose lines would pass for properties or variables.
import {DESCRIBE_INSTEAD} from '../problem.ts'
import type {Source} from '../source.ts'
import {looksLikeYaml} from '../yaml.ts'

const PASS_PRODUCED = 'Pass the server.properties that it produces, with -n and --engine kafka@VERSION.'
const PASS_PROPERTIES = `Pass a server.properties, or ${DESCRIBE_INSTEAD}.`

const FOREIGN: ReadonlyArray<[sign: RegExp, cause: string, adviceForKafka?: string]> = [
  [
    /^((resource|data) +"[^"\n]*" +"[^"\n]*"|(module|variable|provider|job) +"[^"\n]*"|terraform|locals) *\{|^\w+ *= *<<-?\w+$/m,
    'it is Terraform or other HCL, which chronik does not read.',
    'Pass the text of server_properties, with -n and --engine kafka@VERSION.',
  ],
  [/^FROM +(--\S+ +)?\S+( +[Aa][Ss] +\S+)? *$/m, 'it is a Dockerfile, which chronik does not read.', PASS_PRODUCED],
  [
    /^[ \t]*(sudo +)?(cat|tee|sed|echo|printf|docker|podman) +[^\s=:]/m,
    'it is a shell script, which chronik does not run.',
    PASS_PRODUCED,
  ],
  [/^\[[\w. "-]+\][ \t]*$/m, 'it has [sections], as in INI, TOML or a systemd unit.', PASS_PROPERTIES],
  [/^\s*<[?!\w]/, 'it is XML or HTML.', PASS_PROPERTIES],
  [
    /^(listeners\.(tcp|ssl)\b|loopback_users|cluster_formation\.|default_(user|vhost) *=)/m,
    'it is a rabbitmq.conf, which chronik does not read. Use --engine rabbitmq with --set NAME=VALUE.',
  ],
]

/** Why the file cannot be read, if it is in one of these formats. YAML may contain any of them as a value. */
export function foreignFormat({text}: Source): {cause: string; adviceForKafka?: string} | undefined {
  const [hcl] = FOREIGN
  const [, cause, adviceForKafka] = (looksLikeYaml(text) ? [hcl] : FOREIGN).find(([sign]) => sign.test(text)) ?? []
  return cause === undefined ? undefined : {cause, adviceForKafka}
}

/** Options that only etcd has, as top-level keys of YAML, as keys of JSON, or as variables. */
const ETCD_OPTIONS = [
  /^(data-dir|wal-dir|snapshot-count|quota-backend-bytes|initial-cluster[\w-]*|[\w-]+-(client|peer)-urls) *:/m,
  /"(initial-cluster|listen-(client|peer)-urls)" *:/,
  /^(export +)?ETCD_(NAME|DATA_DIR|INITIAL_CLUSTER\w*|\w+_URLS)=/m,
]

/** Only for a file that no reader recognises, because an env file may configure both Kafka and etcd. */
export function isEtcdConfiguration({text}: Source): boolean {
  return ETCD_OPTIONS.some(sign => sign.test(text))
}
