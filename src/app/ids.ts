import {randomBytes} from 'node:crypto'

const DIGITS = 6
/** How many inputs one run can tell apart. */
export const IDS_MAX = 10 ** DIGITS

/**
 * The ids by which inputs are recognized in outputs. Each is a prefix for the run, followed by the input's number. The
 * prefix does not come from the seed: the rows of an earlier run with that seed would hide a loss.
 */
export class Ids {
  readonly #prefixes: {id: string; uuid: string; int: string}
  readonly #pattern: RegExp

  /** Numbers are searched for only `withInts`. `random` has 24 hex digits. */
  constructor(withInts: boolean, random = randomBytes(12).toString('hex')) {
    const id = `${random.slice(0, 6)}-`
    const uuid = random.replace(/(.{8})(.{4})(.{3})(.{3})(.{6})/, '$1-$2-4$3-8$4-$5')
    // Nine digits fit an int32, and are too few for a Unix time.
    const int = String(100 + (Number.parseInt(random.slice(0, 6), 16) % 900))
    this.#prefixes = {id, uuid, int}
    const forms = [id, uuid.replaceAll('-', '-?'), ...(withInts ? [`(?<!\\d\\.?)${int}(?!\\d{${DIGITS + 1}})`] : [])]
    this.#pattern = new RegExp(`(?:${forms.join('|')})(\\d{${DIGITS}})`, 'gi')
  }

  of(number: number): {id: string; uuid: string; int: string} {
    const digits = String(number).padStart(DIGITS, '0')
    const {id, uuid, int} = this.#prefixes
    return {id: id + digits, uuid: uuid + digits, int: int + digits}
  }

  /** The numbers of the inputs whose ids the text contains, each once. */
  in(text: string): number[] {
    return [...new Set(Array.from(text.matchAll(this.#pattern), ([, digits]) => Number(digits)))]
  }
}
