using AkkaKv.Platform;

namespace AkkaKv.EndToEnd.Tests.Backups;

internal sealed class SilentLog : ILog
{
    public void Debug(string format, params object?[] arguments) { }

    public void Info(string format, params object?[] arguments) { }

    public void Warning(string format, params object?[] arguments) { }

    public void Error(string format, params object?[] arguments) { }

    public void Error(Exception cause, string format, params object?[] arguments) { }
}
