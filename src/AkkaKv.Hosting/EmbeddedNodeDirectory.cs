using System.Globalization;
using AkkaKv.Actors.Remoting;
using AkkaKv.Configuration;
using AkkaKv.Configuration.State;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Hosting;

/// <summary>
/// A node's configuration and its directory. That is either the configured one, locked against other nodes, or a temporary one, which is created only if a
/// client saves and is deleted when the node stops.
/// </summary>
internal sealed class EmbeddedNodeDirectory : IDisposable
{
    private readonly StateDirectory? _held;
    private readonly string? _temporary;

    private EmbeddedNodeDirectory(LoadedConfiguration configuration, StateDirectory? held, string? temporary) =>
        (Configuration, _held, _temporary) = (configuration, held, temporary);

    /// <summary>The validated configuration.</summary>
    public LoadedConfiguration Configuration { get; }

    /// <summary>Builds the embedded node's configuration from its options, and locks its data directory.</summary>
    /// <param name="options">The embedded node's options.</param>
    /// <param name="port">The port to listen on if the options specify port 0.</param>
    /// <param name="log">Receives warnings about the configuration.</param>
    /// <exception cref="AkkaKvException">The node's options are invalid.</exception>
    /// <exception cref="NodeStartException">The node's directory cannot be used.</exception>
    public static EmbeddedNodeDirectory Open(AkkaKvOptions options, int port, ILogger log)
    {
        if (options is { AppendOnly: true, DataDirectory: null })
        {
            throw new AkkaKvException(
                $"{nameof(AkkaKvOptions)}.{nameof(AkkaKvOptions.AppendOnly)}: expected a {nameof(AkkaKvOptions.DataDirectory)} to write to");
        }

        string? temporary = options.DataDirectory is null ? Path.Combine(Path.GetTempPath(), $"akkakv-{Guid.NewGuid():N}") : null;
        while (true)
        {
            LoadedConfiguration loaded = ConfigurationLoader.Load(SystemDisk.Instance, Given(options, port, temporary));
            if (loaded.Settings is not { } settings)
            {
                throw new AkkaKvException(string.Join(Environment.NewLine, loaded.Problems));
            }

            if (settings.Http is not { Port: 0, TlsPort: 0, LoopbackPort: 0 })
            {
                string setting = settings.Http.Port != 0 ? "port" : settings.Http.TlsPort != 0 ? "tls-port" : "loopback-port";
                throw new AkkaKvException(
                    $"akkakv.http.{setting}: expected 0: only the akkakv executable has an HTTP port. "
                    + "Use the health check and the meter instead");
            }

            if (settings.Cluster.ConfigFile.Length > 0)
            {
                throw new AkkaKvException("akkakv.cluster.config-file: expected nothing: only the akkakv executable can join a cluster created by redis-cli");
            }

            if (settings.AutoShards is not null && settings.Has(RoleSet.Data))
            {
                throw new AkkaKvException("akkakv.shards: expected a list of data nodes: only the akkakv executable supports automatic shard assignment");
            }

            StartupWarnings.Write(loaded, log);
            if (temporary is not null)
            {
                return new EmbeddedNodeDirectory(loaded, held: null, temporary);
            }

            UnfinishedUpgradeCheck.Run(settings);
            if (StateDirectory.Open(MachineServices.Real, settings) is not { } held)
            {
                continue;
            }

            try
            {
                MisplacedDataFiles.AdoptOrReport(SystemDisk.Instance, settings, log);
                return new EmbeddedNodeDirectory(loaded, held, temporary: null);
            }
            catch
            {
                held.Dispose();
                throw;
            }
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _held?.Dispose();
        try
        {
            if (Directory.Exists(_temporary))
            {
                Directory.Delete(_temporary, recursive: true);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A temporary directory that cannot be deleted is left for the operating system to clean up.
        }
    }

    /// <summary>
    /// Converts the embedded node's options to configuration settings. The node's name is fixed, so that it finds its files even if its port changes at each
    /// start.
    /// </summary>
    private static IEnumerable<(string Path, string? Text, string Where)> Given(AkkaKvOptions options, int port, string? temporary)
    {
        yield return ("akkakv.name", "akkakv", nameof(AkkaKvOptions));
        yield return Option("akkakv.gateway.host", options.BindAddress, nameof(options.BindAddress));
        yield return Option("akkakv.gateway.port", Number(port), nameof(options.Port));
        yield return Option("akkakv.gateway.password", options.Password ?? "", nameof(options.Password));
        yield return Option("akkakv.data-dir", temporary ?? options.DataDirectory, nameof(options.DataDirectory));
        yield return Option("akkakv.keyspace.databases", Number(options.Databases), nameof(options.Databases));
        yield return Option("akkakv.keyspace.max-memory", Number(options.MaxMemory), nameof(options.MaxMemory));
        yield return Option("akkakv.persistence.appendonly", options.AppendOnly ? "on" : "off", nameof(options.AppendOnly));
        if (temporary is not null)
        {
            yield return Option("akkakv.persistence.save", "", nameof(options.DataDirectory));
        }

        foreach ((string path, string text) in options.Settings)
        {
            yield return (path, text, $"{nameof(AkkaKvOptions)}.{nameof(options.Settings)}");
        }
    }

    private static (string Path, string? Text, string Where) Option(string path, string? text, string name) => (path, text, $"{nameof(AkkaKvOptions)}.{name}");

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}
