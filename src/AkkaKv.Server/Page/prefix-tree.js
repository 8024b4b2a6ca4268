// Adds up keys and their memory by prefix. The tree has a bounded size, however many keys it is given.

const depthMax = 6;
const prefixBytesMax = 200;

// A prefix that finds no room never finds any later, so the figures of every node are complete. Its keys count among its parent's other keys.
const childrenMax = 2000;
const nodesPerDepthMax = 20_000;

const newNode = prefix => ({ prefix, keys: 0, bytes: 0, children: new Map() });

export class PrefixTree {
  #separator;
  #nodesAtDepth = Array(depthMax).fill(0);

  /** Each node is { prefix, keys, bytes, children }. A prefix ends with the separator, except the root's, which is empty. */
  root = newNode('');

  constructor(separator) {
    this.#separator = separator;
  }

  add(key, bytes) {
    for (let node = this.root, depth = 0; node; node = this.#childFor(node, key, depth++)) {
      node.keys++;
      node.bytes += bytes;
    }
  }

  #childFor(parent, key, depth) {
    const found = key.indexOf(this.#separator, parent.prefix.length);
    const end = found + this.#separator.length;
    if (found < 0 || end > prefixBytesMax || depth === depthMax) return null;
    const known = parent.children.get(key.slice(0, end));
    if (known || parent.children.size === childrenMax || this.#nodesAtDepth[depth] === nodesPerDepthMax) return known;
    // A slice would keep the whole reply that it is cut from in memory.
    const child = newNode([...key.slice(0, end)].join(''));
    parent.children.set(child.prefix, child);
    this.#nodesAtDepth[depth]++;
    return child;
  }
}

/** Up to `limit` children with at least `keysMin` keys, the largest first. */
export const largestChildren = (node, keysMin, limit) =>
  [...node.children.values()].filter(child => child.keys >= keysMin).sort((a, b) => b.bytes - a.bytes || b.keys - a.keys).slice(0, limit);
