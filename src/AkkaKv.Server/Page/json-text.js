// Indents JSON without parsing it into values, which would round large numbers, reorder names and drop repeated ones.
import { toText } from './bytes.js';

// Indentation grows with the square of the depth.
const depthMax = 32;

const tokens = /"[^"\\]*(?:\\[^][^"\\]*)*"|\{\s*\}|\[\s*\]|[{}[\],:]|[^\s{}[\],:"]+/g;

// Characters that cannot be seen, or that change how their neighbours are drawn. JSON allows them only in strings, where an escape means the same.
const hidden = /[\p{C}\p{Zl}\p{Zp}]/gu;
const toEscapes = text => text.replace(/[^]/g, unit => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

function isJson(text) {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The indented text of bytes that are a JSON object or array; otherwise null. */
export function indentJson(bytes) {
  const text = /^\s*[{[]/.test(bytes) ? toText(bytes) : null;
  if (text === null || !isJson(text)) return null;
  let [indented, depth] = ['', 0];
  const newLine = () => `\n${'  '.repeat(depth)}`;
  for (const [token] of text.matchAll(tokens)) {
    if (token === '{' || token === '[') {
      if (++depth > depthMax) return null;
      indented += token + newLine();
    } else if (token === '}' || token === ']') {
      depth--;
      indented += newLine() + token;
    } else if (token[0] === '"') {
      indented += token.replace(hidden, toEscapes);
    } else {
      indented += token === ',' ? `,${newLine()}` : token === ':' ? ': ' : token.replace(/\s/g, '');
    }
  }
  return indented;
}
