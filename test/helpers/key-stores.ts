import {join} from 'node:path'
import {projectRoot} from './chronik.ts'

export const storePath = (name: string): string => join(projectRoot, 'test/fixtures/key-stores', name)

/** The lines of a properties file that name one of the fixtures. */
export function store(kind: 'truststore' | 'keystore', name: string, password = 'store-secret'): string {
  return `ssl.${kind}.location=${storePath(name)}\nssl.${kind}.password=${password}`
}
