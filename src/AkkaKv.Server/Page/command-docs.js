// The names, syntax and summaries of the commands, from the server's own COMMAND DOCS.
import { pairs } from './resp.js';

const record = list => Object.fromEntries(pairs(list));

/** An argument in the notation of Redis's documentation. */
function syntaxOf(argument) {
  const { name, type, token, flags = [], arguments: parts = [] } = record(argument);
  const [isOptional, isChoice] = [flags.includes('optional'), type === 'oneof'];
  const inner = type === 'pure-token' ? '' : parts.length > 0 ? parts.map(syntaxOf).join(isChoice ? ' | ' : ' ') : name;
  // The square brackets of an optional choice enclose it already.
  const value = isChoice && (!isOptional || token || flags.includes('multiple')) ? `<${inner}>` : inner;
  const once = [token === '' ? '""' : token, value].filter(Boolean).join(' ');
  // A choice is too long to be written twice.
  const more = isChoice ? '...' : `[${flags.includes('multiple_token') || !value ? once : value} ...]`;
  const all = flags.includes('multiple') ? `${once} ${more}` : once;
  return isOptional ? `[${all}]` : all;
}

/** A map from each name in capitals to { syntax, summary, isDeprecated, subcommands }, the last of which is such a map again. */
export function parseDocs(reply) {
  return new Map(pairs(reply).map(([fullName, fields]) => {
    const { summary = '', doc_flags: flags = [], arguments: parts = [], subcommands = [] } = record(fields);
    const words = fullName.toUpperCase().split('|');
    const syntax = [...words, ...subcommands.length > 0 ? ['subcommand'] : parts.map(syntaxOf)].join(' ');
    return [words.at(-1), { syntax, summary, isDeprecated: flags.includes('deprecated'), subcommands: parseDocs(subcommands) }];
  }));
}

/**
 * What fits a line that is being typed: the `names` that complete its last word, the text `before` that word, and the `command` that it names, if any.
 * A name that is typed in full comes first, and deprecated ones come last.
 */
export function lookUp(commands, line) {
  const words = line.trimStart().toUpperCase().split(/\s+/);
  const [first, last] = [commands.get(words[0]), words.at(-1)];
  const choices = words.length === 1 && last ? commands : words.length === 2 && first ? first.subcommands : new Map();
  const rank = name => (name === last ? 0 : choices.get(name).isDeprecated ? 2 : 1);
  return {
    names: [...choices.keys()].filter(name => name.startsWith(last)).sort().sort((a, b) => rank(a) - rank(b)),
    before: line.replace(/\S*$/, ''),
    command: first?.subcommands.get(words[1]) ?? first,
  };
}
