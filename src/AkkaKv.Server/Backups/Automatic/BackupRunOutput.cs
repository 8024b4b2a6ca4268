using System.Globalization;
using AkkaKv.Backup;
using AkkaKv.Platform;

namespace AkkaKv.Server.Backups.Automatic;

/// <summary>The lines that <see cref="BackupRunCommand"/> writes for <see cref="BackupProcess"/>. Each begins with a word for its kind.</summary>
internal sealed class BackupRunOutput(TextWriter output) : ILog
{
    public const string ProgressWord = "progress";
    public const string InfoWord = "info";
    public const string WarningWord = "warning";
    public const string FailureWord = "failed";

    public void Show(JobProgress progress) => Write(ProgressWord, "{0} {1}", [progress.CompleteUntilMs, progress.SnapshotSteps]);

    public void Fail(string reason) => Write(FailureWord, reason, []);

    public void Debug(string format, params object?[] arguments)
    {
        // Backups have no verbose mode.
    }

    public void Info(string format, params object?[] arguments) => Write(InfoWord, format, arguments);

    public void Warning(string format, params object?[] arguments) => Write(WarningWord, format, arguments);

    public void Error(string format, params object?[] arguments) => Warning(format, arguments);

    public void Error(Exception cause, string format, params object?[] arguments)
    {
        Warning("{0}", cause);
        Warning(format, arguments);
    }

    private void Write(string word, string format, object?[] arguments)
    {
        string text = arguments.Length == 0 ? format : string.Format(CultureInfo.InvariantCulture, format, arguments);
        output.WriteLine($"{word} {string.Concat(text.Select(letter => char.IsControl(letter) ? ' ' : letter))}");
    }
}
