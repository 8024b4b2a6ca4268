// RESP2 and RESP3. A parsed reply is { type, value }: its first byte, and bytes, an array of replies, or null.

const blobTypes = '$=!';
const itemsPerEntry = { '*': 1, '~': 1, '>': 1, '%': 2, '|': 2 };

export const encode = commands =>
  commands.map(words => `*${words.length}\r\n${words.map(word => `$${`${word}`.length}\r\n${word}\r\n`).join('')}`).join('');

export const isError = reply => reply.type === '-' || reply.type === '!';

/** A reply without its types: a number, bytes, an array, null, or an Error. An integer that a number would round stays in digits. */
export function simplify(reply) {
  if (isError(reply)) return new Error(reply.value);
  if (Array.isArray(reply.value)) return reply.value.map(simplify);
  return reply.type === ':' && Number.isSafeInteger(Number(reply.value)) ? Number(reply.value) : reply.value;
}

/** Splits a flat list of names and values into pairs. */
export const pairs = list => Array.from({ length: list.length / 2 }, (_, index) => list.slice(2 * index, 2 * index + 2));

export class ReplyParser {
  #unread = '';
  #unfinished = [];

  /** Takes the next bytes of the stream, and returns the replies that they complete. */
  feed(bytes) {
    const input = this.#unread + bytes;
    const replies = [];
    let start = 0;
    for (let lineEnd; (lineEnd = input.indexOf('\r\n', start)) >= 0;) {
      const [type, line] = [input[start], input.slice(start + 1, lineEnd)];
      const hasLength = blobTypes.includes(type) || type in itemsPerEntry;
      let next = lineEnd + 2;
      if (!hasLength && !'+-:,#(_'.includes(type)) throw new Error('The reply is not RESP.');
      if (type === '_' || (hasLength && line === '-1')) {
        this.#complete({ type, value: null }, replies);
      } else if (blobTypes.includes(type)) {
        next += Number(line) + 2;
        if (next > input.length) break;
        this.#complete({ type, value: input.slice(lineEnd + 2, next - 2) }, replies);
      } else if (hasLength && line !== '0') {
        this.#unfinished.push({ reply: { type, value: [] }, length: line * itemsPerEntry[type] });
      } else {
        this.#complete({ type, value: hasLength ? [] : line }, replies);
      }
      start = next;
    }
    this.#unread = input.slice(start);
    return replies;
  }

  #complete(reply, replies) {
    // An attribute only annotates the reply after it.
    while (reply.type !== '|') {
      const parent = this.#unfinished.at(-1);
      if (!parent) replies.push(reply);
      if (!parent || parent.reply.value.push(reply) < parent.length) return;
      reply = this.#unfinished.pop().reply;
    }
  }
}
