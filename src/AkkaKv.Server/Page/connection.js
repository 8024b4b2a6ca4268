// Connections to the node's RESP port, which HTTP requests carry.
import { fromArray, toArray } from './bytes.js';
import { encode, ReplyParser, simplify } from './resp.js';
import { currentUser, post } from './session.js';

const replyBytesMax = 8 * 1024 * 1024;
const nothingSent = 410;

export class TooLargeError extends Error {
  constructor() {
    super('The reply is larger than the 8 MB that the page reads.');
  }
}

/** One connection, for one caller at a time. It closes at any failure, because its replies could no longer be matched to their commands. */
export class Connection {
  #id;
  #exchanges = 0;
  #parser = new ReplyParser();
  #closed = new AbortController();

  static async open(database) {
    const connection = new Connection();
    connection.#id = (await (await post('connect')).text()).trim();
    addEventListener('pagehide', () => connection.close(), { signal: connection.#closed.signal });
    const [refusal] = database === 0 ? [] : await connection.call([['SELECT', database]]);
    if (!(refusal instanceof Error)) return connection;
    connection.close();
    throw refusal;
  }

  get isClosed() {
    return this.#closed.signal.aborted;
  }

  /** Sends commands, and passes the replies to `receive` as they arrive, until it returns true. `isEndless` applies the limit to each reply. */
  async run(commands, receive, isEndless = false) {
    try {
      for (let body = toArray(encode(commands)), size = 0; ; body = new Uint8Array()) {
        const response = await post(`exchange/${this.#id}/${this.#exchanges++}`, body, this.#closed.signal).catch(error => {
          // Only a refusal of the first exchange means that the commands did not run.
          throw Object.assign(error, { wasNotSent: error.status === nothingSent && body.length > 0 });
        });
        const bytes = fromArray(new Uint8Array(await response.arrayBuffer()));
        if ((size += bytes.length) > replyBytesMax) throw new TooLargeError();
        const replies = this.#parser.feed(bytes);
        if (receive(replies)) return;
        if (isEndless && replies.length > 0) size = 0;
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** The simplified replies to a pipeline. */
  async call(commands) {
    let all = [];
    await this.run(commands, replies => (all = all.concat(replies)).length >= commands.length);
    return all.map(simplify);
  }

  close() {
    if (this.isClosed) return;
    this.#closed.abort();
    // If the node cannot be told, it closes the connection with the session.
    if (currentUser() !== null) post(`close/${this.#id}`).catch(() => {});
  }
}

export function orThrow(reply) {
  if (reply instanceof Error) throw reply;
  return reply;
}

/** The commands of all views but the console, on one database. They take turns on one connection, which is opened again when it has ended. */
export class Database {
  #connection = null;
  #queue = Promise.resolve();
  #closed = new AbortController();

  constructor(number) {
    this.number = number;
  }

  /** Aborts when the user chooses another database or logs out. */
  get signal() {
    return this.#closed.signal;
  }

  /** The replies to a pipeline; those that are errors are returned as such. */
  pipeline(commands) {
    const replies = this.#queue.then(() => (commands.length === 0 ? [] : this.#send(commands).catch(error => {
      if (!error.wasNotSent) throw error;
      return this.#send(commands);
    })));
    this.#queue = replies.catch(() => {});
    return replies;
  }

  /** The reply to a command. An error is thrown. */
  async call(...words) {
    return orThrow((await this.pipeline([words]))[0]);
  }

  /** Runs `writes` as a transaction, provided that the command `check` still answers `expected`. Returns whether they ran. */
  async writeIf(key, check, expected, writes) {
    const connection = await Connection.open(this.number);
    try {
      // The writes are sent only when MULTI has succeeded. Otherwise they would run one by one.
      const [, found] = (await connection.call([['WATCH', key], check, ['MULTI']])).map(orThrow);
      return found === expected && Boolean((await connection.call([...writes, ['EXEC']])).map(orThrow).at(-1)?.map(orThrow));
    } finally {
      connection.close();
    }
  }

  close() {
    this.#closed.abort();
    this.#connection?.close();
  }

  async #send(commands) {
    this.signal.throwIfAborted();
    if (!this.#connection || this.#connection.isClosed) this.#connection = await Connection.open(this.number);
    return this.#connection.call(commands);
  }
}
