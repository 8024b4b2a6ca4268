// Keys and values are bytes. The page holds them as strings with one character for each byte, and converts only to show or read text.

const strictUtf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
const escapes = { '\\': '\\\\', '"': '\\"', '\n': '\\n', '\r': '\\r', '\t': '\\t' };
const escaped = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

// Characters that cannot be seen, or that change how their neighbours are drawn.
const hidden = /[\p{C}\p{Zl}\p{Zp}]/u;

export function fromArray(array) {
  let bytes = '';
  for (let start = 0; start < array.length; start += 8192) bytes += String.fromCharCode.apply(null, array.subarray(start, start + 8192));
  return bytes;
}

export function toArray(bytes) {
  const array = new Uint8Array(bytes.length);
  for (let index = 0; index < bytes.length; index++) array[index] = bytes.charCodeAt(index);
  return array;
}

export const fromText = text => fromArray(new TextEncoder().encode(text));

/** The bytes as UTF-8; null if they are something else. */
export function toText(bytes) {
  try {
    return strictUtf8.decode(toArray(bytes));
  } catch {
    return null;
  }
}

/** The text of bytes that a field of a form shows and returns unchanged; null if they need escapes. */
export function plainText(bytes, hasLines = false) {
  const text = toText(bytes);
  return text === null || hidden.test(hasLines ? text.replace(/[\n\t]/g, '') : text) ? null : text;
}

const hex = bytes => bytes.replace(/[^]/g, byte => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`);

export function escape(bytes) {
  const text = toText(bytes);
  return text === null
    ? bytes.replace(/[^ -~]|["\\]/g, byte => escapes[byte] ?? hex(byte))
    : text.replace(new RegExp(`${hidden.source}|["\\\\]`, 'gu'), character => escapes[character] ?? hex(fromText(character)));
}

const unescapeBytes = bytes =>
  bytes.replace(/\\(x[0-9a-fA-F]{2}|[^])/g, (_, code) => (code.length > 1 ? String.fromCharCode(parseInt(code.slice(1), 16)) : escaped[code] ?? code));

export const unescape = text => unescapeBytes(fromText(text));

/** The first bytes, without a part of a UTF-8 character at their end. */
export function cut(bytes, length) {
  let end = length;
  while (end > length - 3 && (bytes.charCodeAt(end) & 0xc0) === 0x80) end--;
  return bytes.slice(0, end);
}

/** One line for a name or a value. It is in quotes, with escapes, if its plain text could be taken for other bytes. */
export function label(bytes, lengthMax = 300) {
  const start = cut(bytes, lengthMax);
  const text = plainText(start);
  return (text && !/^["\s]|\s$/.test(text) ? text : `"${escape(start)}"`) + (start.length < bytes.length ? '…' : '');
}

/** The reverse of `label`, for a pattern that the user has typed. */
export const fromLabel = text => (/^".*"$/.test(text) ? unescape(text.slice(1, -1)) : fromText(text));

/** Splits a command line by the rules of redis-cli. */
export function splitWords(line) {
  const bytes = fromText(line).replace(/[ \t\r\n]+$/, '');
  const word = /[ \t\r\n]*(?=[^ \t\r\n])([^ \t\r\n"']*)(?:"((?:[^"\\]|\\[^])*)"|'((?:[^'\\]|\\'|\\(?!'))*)')?(?![^ \t\r\n])/y;
  const words = [];
  while (word.lastIndex < bytes.length) {
    const [found, bare, double = '', single = ''] = word.exec(bytes) ?? [];
    if (!found) throw new Error('A quote is not closed, or no blank follows it.');
    words.push(bare + unescapeBytes(double) + single.replaceAll("\\'", "'"));
  }
  return words;
}
