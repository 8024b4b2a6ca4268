using Microsoft.Extensions.Logging;

namespace AkkaKv.Simulation.Clusters;

/// <summary>Passes on the lines that a process logs outside its actors.</summary>
internal sealed class ProcessLog(Action<string, Exception?> write) : ILoggerFactory, ILogger
{
    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
        write(formatter(state, exception), exception);

    public void Dispose()
    {
        // The simulated log has no resources to release.
    }
}
