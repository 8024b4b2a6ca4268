namespace AkkaKv.Node;

/// <summary>A node's log. Formats are those of <see cref="string.Format(string, object[])"/>. Safe from any thread.</summary>
public interface ILog
{
    /// <summary>Details that help to find a fault.</summary>
    void Debug(string format, params object?[] arguments);

    /// <summary>A normal event.</summary>
    void Info(string format, params object?[] arguments);

    /// <summary>Something that an operator should look at.</summary>
    void Warning(string format, params object?[] arguments);

    /// <summary>A failure.</summary>
    void Error(string format, params object?[] arguments);

    /// <summary>A defect of the program, with its stack trace.</summary>
    void Error(Exception cause, string format, params object?[] arguments);
}
