/**
 * `{...base, ...more}` for hot paths. When a literal starts with a spread and adds a property, Node.js 20 gives each
 * result its own hidden class. That takes ten times as long, and slows down all code that reads the objects later.
 */
export function merged<Base extends object, More extends object>(base: Base, more: More): Base & More {
  return Object.assign({}, base, more)
}
