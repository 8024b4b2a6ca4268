using Spectre.Console;

namespace AkkaKv.Server.Local;

/// <summary>The output of a local topology: colours and a spinner on a terminal, plain lines otherwise.</summary>
internal abstract class LocalConsole
{
    /// <summary>Creates the console for standard output: plain if output is redirected, otherwise for a terminal.</summary>
    public static LocalConsole ForOutput() => Console.IsOutputRedirected ? new PlainTextConsole() : new TerminalScreen();

    /// <summary>
    /// Shows progress while the local topology starts. <paramref name="start"/> does the starting, and is given a callback that prints a progress line.
    /// </summary>
    public abstract Task WhileStarting(Func<Action<string>, Task> start);

    /// <summary>Prints a line.</summary>
    public abstract void Say(string line);

    /// <summary>Prints a warning.</summary>
    public abstract void Warn(string line);

    /// <summary>Prints a table with a header row.</summary>
    public abstract void Table(IReadOnlyList<string[]> rows);

    private sealed class PlainTextConsole : LocalConsole
    {
        private readonly Lock _oneAtATime = new();

        public override Task WhileStarting(Func<Action<string>, Task> start) => start(Say);

        public override void Say(string line)
        {
            lock (_oneAtATime)
            {
                Console.Out.WriteLine(line);
            }
        }

        public override void Warn(string line) => Say(line);

        public override void Table(IReadOnlyList<string[]> rows)
        {
            int[] widths = [.. Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(row => row[column].Length))];
            foreach (string[] row in rows)
            {
                Say(string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd());
            }
        }
    }

    private sealed class TerminalScreen : LocalConsole
    {
        public override Task WhileStarting(Func<Action<string>, Task> start) => AnsiConsole.Status().StartAsync("starting", async status =>
        {
            await start(line =>
            {
                AnsiConsole.MarkupLine($"[grey]{Markup.Escape(line)}[/]");
                status.Status = "waiting for the others";
            }).ConfigureAwait(false);
        });

        public override void Say(string line) => AnsiConsole.WriteLine(line);

        public override void Warn(string line) => AnsiConsole.MarkupLine($"[yellow]{Markup.Escape(line)}[/]");

        public override void Table(IReadOnlyList<string[]> rows)
        {
            var table = new Table().Border(TableBorder.Rounded).AddColumns([.. rows[0].Select(cell => Markup.Escape(cell))]);
            foreach (string[] row in rows.Skip(1))
            {
                table.AddRow([.. row.Select(cell => Markup.Escape(cell))]);
            }

            AnsiConsole.Write(table);
        }
    }
}
