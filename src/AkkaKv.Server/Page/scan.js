// Reads a cursor of SCAN, HSCAN and the like in pages of a fixed size.
import { TooLargeError } from './connection.js';

export const pageSize = 100;

// Larger steps would search faster, but keep the server from its other clients for longer.
const stepMax = 5000;

export class Scan {
  #read;
  #cursor = '0';
  #step = pageSize;
  #found = [];
  #shown = new Set();
  #isAtEnd = false;
  #changes = 0;
  #queue = Promise.resolve();

  /** About how many entries the server has looked at. */
  searched = 0;

  /** `read(cursor, count, changes)` returns the next cursor and some rows. A row is an array that begins with its name. */
  constructor(read) {
    this.#read = read;
  }

  /** The rows of a page, and whether more may follow. It looks until the page is full or `goesOn` returns false; a later call continues. */
  page(number, goesOn) {
    const page = this.#queue.then(() => this.#fill((number + 1) * pageSize, goesOn));
    this.#queue = page.catch(() => {});
    return page;
  }

  async #fill(end, goesOn) {
    while (this.#found.length < end && !this.#isAtEnd && goesOn(this.#found.slice(end - pageSize))) await this.#advance();
    return { rows: this.#found.slice(end - pageSize, end), hasMore: !this.#isAtEnd || this.#found.length > end };
  }

  async #advance() {
    try {
      const [cursor, rows] = await this.#read(this.#cursor, this.#step, this.#changes);
      [this.#cursor, this.#isAtEnd, this.#changes] = [cursor, cursor === '0', 0];
      this.searched += this.#step;
      if (rows.length < pageSize / 4 && this.#step >= pageSize) this.#step = Math.min(stepMax, 4 * this.#step);
      // A cursor may return an entry twice.
      for (const row of rows) {
        if (!this.#shown.has(row[0])) this.#found.push(row);
        this.#shown.add(row[0]);
      }
    } catch (error) {
      if (!(error instanceof TooLargeError) || this.#step === 1) throw error;
      this.#step = Math.ceil(this.#step / 10);
    }
  }

  /** Takes a row that the user has changed or added; `row` is null for one that was deleted. */
  update(name, row) {
    const index = this.#found.findIndex(found => found[0] === name);
    this.#found.splice(Math.max(0, index), index < 0 ? 0 : 1, ...row ? [row] : []);
    this.#shown.add(name);
    this.#changes++;
  }
}
