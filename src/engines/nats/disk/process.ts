// Finds a server by its configuration, because NATS closes the files of an idle stream, and locks none.
import {sh} from '../../remedies/commands.ts'
import type {BrokerProcess} from '../../remedies/users.ts'

const STORE_DIR = `store_?dir"?[ :=]+("[^"]*|'[^']*|[^ ,;}"']*)`

/**
 * `root`: the `jetstream` directory. The flag overrides the configuration file. A value that is in an included file, or
 * has a variable or an escape, leaves the store unknown.
 */
export function serverOn(root: string): BrokerProcess {
  const paths = sh`
      flag() { tr '\\0' '\\n' < "$p/cmdline" |
        sed -En "/^--?($1)\\$/{n;p;}; s/^--?($1)=//p"; }
      { flag 'sd|store_dir' | grep . ||
        grep -Ev '^ *(#|//)' "$(from "$(flag 'c|config')")" |
        grep -Eio ${STORE_DIR} |
        sed -E ${`s/^[^ :=]*[ :=]+["']?//`}; } | grep -v '[$\\\\]' |
      while read -r store; do from "$store"; from "$store/jetstream"; done`
  return {name: 'nats-server', configured: {paths, dir: root}}
}
