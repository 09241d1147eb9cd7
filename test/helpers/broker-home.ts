import {dirname} from 'node:path'
import {expect} from 'vitest'
import {cacheDir} from '../../src/engines/releases.ts'
import {Home} from './chronik.ts'

/** A home in which chronik finds the brokers that the user has installed. */
export class BrokerHome extends Home {
  override get env(): NodeJS.ProcessEnv {
    return {...super.env, XDG_CACHE_HOME: dirname(cacheDir())}
  }

  /** Runs a command whose words have no spaces, expects its exit code, and returns its output. */
  async typed(command: string, {exitCode = 0, input}: {exitCode?: number; input?: string} = {}): Promise<string> {
    const {code, stdout, stderr} = await this.run(command.split(' '), {input})
    expect(code, `${command}\n${stdout}${stderr}`).toBe(exitCode)
    return stdout
  }

  /** The objects that a command prints with `--json`. */
  async rows<Row>(command: string): Promise<Row[]> {
    const lines = (await this.typed(`${command} --json`)).split('\n').filter(Boolean)
    return lines.map(line => JSON.parse(line))
  }
}
