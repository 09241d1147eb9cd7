/** Whether a path is this directory or lies below it. */
export function isIn(path: string, dir: string): boolean {
  return path === dir || path.startsWith(`${dir}/`)
}
