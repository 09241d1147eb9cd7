/**
 * `{...base, ...more}` for objects that are made by the thousand. When a literal begins with a spread and adds a
 * property, Node.js 20 gives each result a hidden class of its own. That takes ten times as long, and slows down all
 * code that reads the objects later.
 */
export function merged<Base extends object, More extends object>(base: Base, more: More): Base & More {
  return Object.assign({}, base, more)
}
