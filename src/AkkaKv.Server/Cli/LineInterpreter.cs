using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary>Runs a line from the prompt or from a pipe: a command for the server, optionally after a repeat count, or one of the client's own words.</summary>
internal sealed class LineInterpreter(RequestRunner runner, CliOutput output)
{
    /// <summary>Runs a line, and returns false if it ends the session.</summary>
    public async Task<bool> RunAsync(byte[] line, CancellationToken cancel)
    {
        var words = InlineArgumentQuoting.Split(line);
        switch (words)
        {
            case null:
                output.WriteLine("Invalid argument(s)");
                return true;
            case []:
                return true;
        }

        switch (words[0].ToLowerInvariant())
        {
            case "quit" or "exit":
                return false;
            case "help" or "?":
                output.WriteLine(CommandGuide.Explain(words[1..]));
                return true;
            case "clear" when words.Length == 1:
                output.ClearScreen();
                return true;
        }

        var hasCount = long.TryParse(words[0], NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0 && words.Length > 1;
        var request = new CliRequest([.. words.Skip(hasCount ? 1 : 0).Select(Encoding.Latin1.GetBytes)]);
        await runner.RepeatAsync(request, hasCount ? count : 1, TimeSpan.Zero, cancel).ConfigureAwait(false);
        return true;
    }
}
