using System.Text;
using AkkaKv.Settings.RedisConf;

namespace AkkaKv.Server.RedisConf;

/// <summary>
/// The arguments of redis-server and redis-sentinel: a file, <c>-</c> for standard input, and options, each of which counts as a line after those of the file:
/// <c>--port 7001 --save "" --bind a b</c>.
/// </summary>
internal sealed class RedisCommandLine
{
    private readonly StringBuilder _options = new();

    /// <summary>Parses the command-line arguments of redis-server or redis-sentinel.</summary>
    public RedisCommandLine(IReadOnlyList<string> arguments)
    {
        int first = 0;
        if (arguments is [[not '-', ..], ..])
        {
            File = arguments[first++];
        }

        bool awaitsValue = false;
        for (int at = first; at < arguments.Count; at++)
        {
            string argument = arguments[at];
            if (argument == "-" && (at == 0 || at == arguments.Count - 1))
            {
                ReadsInput = true;
            }
            else if (argument.StartsWith("--", StringComparison.Ordinal) && !awaitsValue)
            {
                // An option and its value may also come as a single argument, such as "--port 7001".
                _options.Append(_options.Length > 0 ? "\n" : "").Append(argument, 2, argument.Length - 2).Append(' ');
                bool isBare = !argument.Trim().Contains(' ');
                // Accept --save without a value, because scripts build command lines from lists that may be empty.
                bool isAlone = at == arguments.Count - 1 || arguments[at + 1].StartsWith("--", StringComparison.Ordinal);
                bool isSave = argument.Trim().Equals("--save", StringComparison.OrdinalIgnoreCase);
                if (isBare && isAlone && isSave)
                {
                    _options.Append("\"\"");
                }

                awaitsValue = isBare && !(isAlone && (isSave || argument.Trim() == "--sentinel"));
            }
            else
            {
                _options.Append(RedisConfText.Quote(argument)).Append(' ');
                awaitsValue = false;
            }
        }
    }

    /// <summary>The configuration file; null if none is named.</summary>
    public string? File { get; }

    /// <summary>Whether additional configuration is to be read from standard input.</summary>
    public bool ReadsInput { get; }

    /// <summary>All directives in order; the last one for a parameter wins.</summary>
    /// <param name="input">The bytes of standard input; empty if it is not read.</param>
    public IEnumerable<RedisDirective> Read(byte[] input)
    {
        int lines = 0;
        if (File is not null)
        {
            byte[] text = System.IO.File.ReadAllBytes(File);
            lines = text.Count(character => character == '\n');
            foreach (RedisDirective directive in RedisConfReader.ReadText(text, File, 0))
            {
                yield return directive;
            }
        }

        foreach (RedisDirective directive in RedisConfReader.ReadText(input, "standard input", lines))
        {
            yield return directive;
        }

        lines += input.Count(character => character == '\n') + 1;
        foreach (RedisDirective directive in RedisConfReader.ReadText(Encoding.UTF8.GetBytes(_options.ToString()), "command line", lines))
        {
            yield return directive;
        }
    }
}
