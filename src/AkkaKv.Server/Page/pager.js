// Shows a Scan page by page, with its progress and a way to stop it.
import { make } from './dom.js';
import { count, number } from './format.js';
import { button, setEnabled } from './forms.js';
import { pageSize } from './scan.js';

/** `show(rows, isCurrent)` draws a page. `attempt` runs an action and reports its error. */
export function pager(noun, show, attempt) {
  const progress = make('span', { class: 'quiet', role: 'status' });
  const previous = button('Previous', () => page > 0 && load(page - 1));
  const next = button('Next', () => onNext?.());
  let scan, onNext;
  let page = 0;
  let latest = 0;

  function setNext(text, action) {
    [next.textContent, onNext] = [text, action];
    setEnabled(next, Boolean(action));
  }

  const load = (wanted, isStopped = false) => attempt(async () => {
    const own = ++latest;
    const isCurrent = () => own === latest;
    let drawn = 0;
    progress.textContent = '';
    page = wanted;
    setEnabled(previous, page > 0);
    setNext('Next', null);
    try {
      const searchedBefore = scan.searched;
      const { rows, hasMore } = await scan.page(page, found => {
        if (!isCurrent()) return false;
        if (scan.searched - searchedBefore > 20 * pageSize) {
          setNext('Stop', () => { isStopped = true; });
          progress.textContent = `Searching: ${found.length} found among about ${number(scan.searched)}`;
          if (drawn !== found.length + 1) attempt(() => show(found, () => isCurrent() && drawn === found.length + 1));
          drawn = found.length + 1;
        }
        return !isStopped;
      });
      drawn = 0;
      if (isCurrent()) await show(rows, isCurrent);
      if (!isCurrent()) return;
      const first = page * pageSize;
      const range = rows.length === 0 ? `No ${page > 0 ? 'more ' : ''}${noun}s` : `${first + 1}–${first + rows.length}`;
      const isUnfinished = hasMore && rows.length < pageSize;
      progress.textContent = page === 0 && rows.length > 0 && !hasMore ? count(rows.length, noun) : range + (isUnfinished ? ' so far' : '');
      if (isUnfinished) setNext('Continue', () => load(page));
      else setNext('Next', hasMore ? () => load(page + 1) : null);
    } catch (error) {
      if (!isCurrent()) return;
      progress.textContent = '';
      setNext('Try again', () => load(page));
      throw error;
    }
  });

  return {
    element: make('div', { class: 'toolbar pager' }, progress, previous, next),
    start(newScan) {
      scan = newScan;
      return load(0);
    },
    /** Shows a change of the user without scanning again. */
    update(name, row) {
      scan.update(name, row);
      return load(page, true);
    },
    /** Ends a search that nobody sees any more. */
    stop: () => latest++,
  };
}
