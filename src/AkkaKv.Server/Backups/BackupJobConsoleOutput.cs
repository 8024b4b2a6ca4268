using System.Globalization;
using System.Text.Json.Nodes;
using AkkaKv.Backup;
using AkkaKv.Platform;

namespace AkkaKv.Server.Backups;

/// <summary>
/// Prints the output of a backup, restore or copy job: the result to standard output, and the log and progress to standard error. With <c>--json</c>, progress
/// and result go to standard output as one JSON object per line.
/// </summary>
internal sealed class BackupJobConsoleOutput(bool isJson) : ILog
{
    private const string EraseLine = "\r\e[K";

    private readonly Lock _gate = new();
    private readonly bool _isTerminal = !isJson && !Console.IsErrorRedirected && Environment.GetEnvironmentVariable("TERM") != "dumb";
    private bool _showsProgress;

    /// <summary>The interval in milliseconds at which the job should report its progress through <see cref="Show"/>.</summary>
    public long ProgressIntervalMs => isJson ? 1_000 : _isTerminal ? 250 : 5_000;

    public void Show(ProgressSample progress)
    {
        if (isJson)
        {
            WriteEvent("progress", new JsonObject
            {
                ["phase"] = progress.Phase,
                ["done_bytes"] = progress.DoneBytes,
                ["total_bytes"] = progress.TotalBytes,
                ["bytes_per_second"] = progress.BytesPerSecond,
                ["remaining_ms"] = progress.RemainingMs,
                ["lag_ms"] = progress.LagMs,
            });
        }
        else if (_isTerminal)
        {
            lock (_gate)
            {
                Console.Error.Write($"{EraseLine}{progress}");
                _showsProgress = true;
            }
        }
        else
        {
            Info("{0}", progress);
        }
    }

    public void End(BackupJobReport result)
    {
        if (isJson)
        {
            var fields = result.Fields();
            if (result.ExitCode != 0)
            {
                (fields["exit_code"], fields["message"]) = (result.ExitCode, result.Lines.Last());
            }

            WriteEvent(result.ExitCode == 0 ? "done" : "error", fields);
            return;
        }

        foreach (var line in result.Lines)
        {
            WriteLine(result.ExitCode == 0 ? Console.Out : Console.Error, line);
        }
    }

    public void Debug(string format, params object?[] arguments)
    {
        // The backup, restore and copy commands have no verbose mode.
    }

    public void Info(string format, params object?[] arguments) => Log("", format, arguments);

    public void Warning(string format, params object?[] arguments) => Log("warning: ", format, arguments);

    public void Error(string format, params object?[] arguments) => Log("error: ", format, arguments);

    public void Error(Exception cause, string format, params object?[] arguments)
    {
        Error(format, arguments);
        Console.Error.WriteLine(cause);
    }

    private void Log(string level, string format, object?[] arguments) => WriteLine(
        Console.Error, $"{UnixTime.Format(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds())} "
            + $"{level}{(arguments.Length == 0 ? format : string.Format(CultureInfo.InvariantCulture, format, arguments))}");

    private void WriteEvent(string name, JsonObject fields)
    {
        fields.Insert(0, "event", name);
        WriteLine(Console.Out, fields.ToJsonString());
    }

    /// <summary>Names of keys and clients must not reach a terminal as control codes.</summary>
    private void WriteLine(TextWriter writer, string line)
    {
        lock (_gate)
        {
            if (_showsProgress)
            {
                Console.Error.Write(EraseLine);
            }

            _showsProgress = false;
            writer.WriteLine(string.Concat(line.Select(character => char.IsControl(character) ? $"\\x{(int)character:x2}" : $"{character}")));
        }
    }
}

/// <summary>The result of a backup, restore or copy job, as text lines, JSON fields and an exit code.</summary>
internal sealed record BackupJobReport(IEnumerable<string> Lines, Func<JsonObject> Fields, int ExitCode = 0)
{
    /// <summary>An action to run after the job's result has been printed.</summary>
    public Func<Task> Afterwards { get; init; } = () => Task.CompletedTask;

    public static BackupJobReport Failed(int exitCode, string message) => new([message], () => [], exitCode);
}
