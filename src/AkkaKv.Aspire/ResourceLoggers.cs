using Microsoft.Extensions.Logging;

namespace AkkaKv.Aspire;

/// <summary>Sends all categories of a node's log to its resource's console. That console has no filter, so debug lines are dropped here.</summary>
internal sealed class ResourceLoggers(ILogger console) : ILoggerFactory, ILogger
{
    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => this;

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    /// <inheritdoc/>
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => console.BeginScope(state);

    /// <inheritdoc/>
    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    /// <inheritdoc/>
    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            console.Log(logLevel, eventId, state, exception, formatter);
        }
    }

    /// <summary>Does nothing, because Aspire owns the console.</summary>
    public void Dispose()
    {
    }
}
