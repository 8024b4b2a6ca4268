using AkkaKv.Platform;

namespace AkkaKv.Tests.Support;

/// <summary>A log that discards every line.</summary>
internal sealed class NoLog : ILog
{
    public void Debug(string format, params object?[] arguments)
    {
    }

    public void Info(string format, params object?[] arguments)
    {
    }

    public void Warning(string format, params object?[] arguments)
    {
    }

    public void Error(string format, params object?[] arguments)
    {
    }

    public void Error(Exception cause, string format, params object?[] arguments)
    {
    }
}
