namespace AkkaKv.Platform;

/// <summary>A node's log. Formats are those of <see cref="string.Format(string, object[])"/>. Safe from any thread.</summary>
public interface ILog
{
    /// <summary>Logs details for debugging.</summary>
    void Debug(string format, params object?[] arguments);

    /// <summary>Logs a normal event.</summary>
    void Info(string format, params object?[] arguments);

    /// <summary>Logs a condition that an operator should check.</summary>
    void Warning(string format, params object?[] arguments);

    /// <summary>Logs a failure.</summary>
    void Error(string format, params object?[] arguments);

    /// <summary>Logs an unexpected exception with its stack trace.</summary>
    void Error(Exception cause, string format, params object?[] arguments);
}
