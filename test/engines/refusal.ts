// Messages in a form that a snapshot can hold.
import {thrownBy} from '../helpers/thrown.ts'

/** Replaces the path of each temporary folder with `DIR`. */
export function withoutTempDirs(text: string): string {
  return text.replace(/(\/[^\s/'"]+)*\/chronik-(test|home)-\w{6}/g, 'DIR')
}

/** The message of the error that `run` must throw. */
export async function refusalOf(run: () => unknown): Promise<string> {
  return withoutTempDirs((await thrownBy(run)).message)
}
