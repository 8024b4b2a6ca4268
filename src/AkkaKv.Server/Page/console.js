// The console. It has a connection of its own, so SELECT, MULTI, blocking commands and subscriptions work as in redis-cli.
import { cut, escape, splitWords, toText } from './bytes.js';
import { completion } from './completion.js';
import { Connection } from './connection.js';
import { make } from './dom.js';
import { button, form, input, submit } from './forms.js';
import { isError, pairs } from './resp.js';

const linesMax = 2000;
const entriesMax = 500;
const stringBytesMax = 64 * 1024;
const endless = /^([PS]?SUBSCRIBE|MONITOR)$/;

// These are neither shown in full nor kept in the history.
const withSecret = /^(AUTH|HELLO(?= .*AUTH)|ACL SETUSER|MIGRATE(?= .*AUTH)|CONFIG SET(?= .*(PASS|AUTH|SECRET))) /;

// Their replies are texts of several lines.
const printsText = /^(INFO|LOLWUT|CLIENT (LIST|INFO)|CLUSTER (INFO|NODES)|\w+ DOCTOR|LATENCY GRAPH)\b/;

/** A reply's lines, as redis-cli prints them. */
function linesOf(reply, isText) {
  const { type, value } = reply;
  if (value === null) return ['(nil)'];
  if (Array.isArray(value)) {
    const items = type === '%' ? pairs(value) : value.map(item => [item]);
    const width = `${items.length}`.length;
    const lines = [];
    for (const [index, [first, second]] of items.entries()) {
      if (lines.length > linesMax) break;
      const prefix = `${`${index + 1}`.padStart(width)}${second ? `# ${linesOf(first).join(' ')} =>` : ')'} `;
      lines.push(...linesOf(second ?? first).map((line, at) => (at === 0 ? prefix : ' '.repeat(prefix.length)) + line));
    }
    return lines.length > 0 ? lines : ['(empty array)'];
  }
  const start = cut(value, stringBytesMax);
  const rest = start.length < value.length ? ` … ${value.length} bytes in all` : '';
  if (type === '=' || (type === '$' && isText)) return ((toText(start) ?? escape(start)).slice(type === '=' ? 4 : 0).trimEnd() + rest).split(/\r?\n/);
  if (type === '$') return [`"${escape(start)}"${rest}`];
  if (type === '#') return [value === 't' ? '(true)' : '(false)'];
  return [`${isError(reply) ? '(error) ' : { ':': '(integer) ', ',': '(double) ' }[type] ?? ''}${toText(start) ?? escape(start)}${rest}`];
}

export function consoleView(database) {
  const log = make('div', { class: 'scroller', id: 'log', role: 'log', tabindex: 0, 'aria-label': 'Replies' });
  const line = input('Command', { placeholder: 'A command, such as GET user:1', onkeydown: onKey });
  const stop = button('Stop', interrupt, { hidden: true });
  const run = submit('Run');
  const hints = completion(database, line);
  const history = [];
  let place = 0;
  let connection = null;
  let running = null;

  function print(className, text) {
    const isAtEnd = log.scrollTop + log.clientHeight > log.scrollHeight - 40;
    log.append(...[text].flat().map(one => make('pre', { class: className }, one)));
    while (log.childElementCount > entriesMax) log.firstChild.remove();
    if (isAtEnd || className === 'typed') log.scrollTop = log.scrollHeight;
  }

  function printReplies(replies, isText) {
    const texts = replies.slice(-entriesMax).map(reply => {
      const lines = linesOf(reply, isText);
      return [...lines.slice(0, linesMax), ...lines.length > linesMax ? [`… The console shows the first ${linesMax} lines.`] : []].join('\n');
    });
    if (texts.length > 0) print(replies.every(isError) ? 'error' : 'reply', texts);
  }

  function interrupt() {
    running?.abort();
    line.focus();
  }

  function onKey(event) {
    const step = { ArrowUp: -1, ArrowDown: 1 }[event.key];
    if (step) {
      event.preventDefault();
      place = Math.max(0, Math.min(history.length, place + step));
      line.value = history[place] ?? '';
      hints.update();
    } else if (event.key === 'Escape') {
      interrupt();
    }
  }

  async function send(words, command, signal) {
    const own = connection ??= await Connection.open(database.number);
    signal.addEventListener('abort', () => own.close());
    signal.throwIfAborted();
    let isEndless = endless.test(command.split(' ')[0]);
    await own.run([words], replies => {
      printReplies(replies, printsText.test(command));
      if (replies.some(reply => isError(reply) || reply.value === 'QUEUED')) isEndless = false;
      return !isEndless && replies.some(reply => reply.type !== '>' || /^[PS]?UNSUBSCRIBE/.test(command));
    }, isEndless);
  }

  async function execute() {
    const typed = line.value.trim();
    if (running || !typed) return;
    let words;
    try {
      words = splitWords(typed);
    } catch (error) {
      print('error', error.message);
      return;
    }
    const command = words.join(' ').toUpperCase();
    const [secretStart] = withSecret.exec(command) ?? [];
    if (!secretStart && typed !== history.at(-1)) history.push(typed);
    [line.value, place] = ['', history.length];
    hints.update();
    print('typed', secretStart ? `${secretStart}…` : typed);
    setRunning(new AbortController());
    try {
      await send(words, command, running.signal);
    } catch (error) {
      const reason = running.signal.aborted ? 'Stopped.' : `${error.message}${error.wasNotSent ? ' The command was not sent.' : ''}`;
      print(running.signal.aborted ? 'quiet' : 'error', `${reason} The next command opens a new connection to database ${database.number}.`);
      connection?.close();
      connection = null;
    }
    setRunning(null);
  }

  function setRunning(controller) {
    if (run.matches(':focus')) line.focus();
    [running, stop.hidden, run.hidden] = [controller, !controller, Boolean(controller)];
  }

  database.signal.addEventListener('abort', () => connection?.close());
  print('quiet', 'Commands run at once, with your rights. Tab completes, the arrow keys recall earlier ones, and Escape stops one that waits or subscribes.');
  return {
    element: make('section', { class: 'card pane tall', 'aria-label': 'Console' },
      make('header', {}, make('h2', {}, 'Console'), button('Clear', () => log.replaceChildren())),
      log, form('toolbar', execute, line, run, stop), hints.element),
    focus: line,
  };
}
