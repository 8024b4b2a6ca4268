using System.Runtime.InteropServices;

namespace AkkaKv.Server.Cli.Prompting;

/// <summary>The interactive session: shows the prompt, runs each line, and survives failures of the connection.</summary>
internal sealed class PromptLoop(CliConnection connection, LineInterpreter interpreter)
{
    /// <summary>Cancels the command that is running; null while the user types.</summary>
    private volatile CancellationTokenSource? _running;

    private string Label => connection.IsOpen
        ? $"{connection.Address}{(connection.State.Database == 0 ? "" : $"[{connection.State.Database}]")}{(connection.State.IsInTransaction ? "(TX)" : "")}> "
        : "not connected> ";

    public async Task RunAsync()
    {
        using var interrupts = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal =>
        {
            if (_running is { } running)
            {
                signal.Cancel = true;
                running.Cancel();
            }
        });
        await TryAsync(connection.OpenAsync).ConfigureAwait(false);

        ILineReader reader = LineEditor.FitsTerminal ? new LineEditor(HistoryFile.Prepare()) : new PlainLineReader();
        for (var goesOn = true; goesOn && await reader.ReadLineAsync(Label).ConfigureAwait(false) is { } line;)
        {
            if (!await TryAsync(async cancel => goesOn = await interpreter.RunAsync(line, cancel).ConfigureAwait(false)).ConfigureAwait(false))
            {
                // The rest of a pasted transaction would otherwise run on a new connection, without its MULTI.
                reader.DiscardTypedAhead();
            }
        }
    }

    /// <summary>Runs work that Ctrl-C cancels. Returns false if it has failed, after printing why.</summary>
    private async Task<bool> TryAsync(Func<CancellationToken, Task> work)
    {
        // The source is not disposed, because the signal's thread may still be about to cancel it.
        var running = _running = new CancellationTokenSource();
        try
        {
            await work(running.Token).ConfigureAwait(false);
            return true;
        }
        catch (CliException failure)
        {
            await Console.Error.WriteLineAsync(failure.Message).ConfigureAwait(false);
            return false;
        }
        finally
        {
            _running = null;
        }
    }
}
