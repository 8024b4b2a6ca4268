using Microsoft.Extensions.Logging;

namespace AkkaKv.Hosting;

/// <summary>Wraps the application's loggers and puts all of a node's categories below <c>AkkaKv</c>, so that one filter covers them.</summary>
internal sealed class NodeLoggers(ILoggerFactory loggers) : ILoggerFactory
{
    /// <summary>The category of the node's own log lines.</summary>
    public const string Category = "AkkaKv";

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) => loggers.CreateLogger(categoryName == Category ? Category : $"{Category}.{categoryName}");

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => loggers.AddProvider(provider);

    /// <summary>Does nothing, because the application owns the loggers.</summary>
    public void Dispose()
    {
    }
}
