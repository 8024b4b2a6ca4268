using AkkaKv.Definitions;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// A real Redis or Valkey server that tests compare with. <c>tests/install-peers</c> installs Redis 8.8 and Valkey under the executable names used here.
/// </summary>
/// <param name="Server">The name of the server's executable.</param>
/// <param name="Cli">The name of the server's command-line client.</param>
/// <param name="Version">The <c>redis-version</c> setting at which AkkaKv is compared with this server.</param>
internal sealed record ReferenceServer(string Server, string Cli, RedisVersion Version)
{
    public const string Redis70Server = "redis-server";
    public const string Redis88Server = "redis-server-8.8";
    public const string Redis88Cli = "redis-cli-8.8";
    public const string ValkeyServer = "valkey-server";
    public const string ValkeyCli = "valkey-cli";

    public static ReferenceServer Redis70 { get; } = new(Redis70Server, "redis-cli", RedisVersion.Redis70);

    public static ReferenceServer Redis88 { get; } = new(Redis88Server, Redis88Cli, RedisVersion.Redis88);

    public static ReferenceServer Valkey { get; } = new(ValkeyServer, ValkeyCli, RedisVersion.Redis88);

    /// <summary>Finds the reference server by the name of its executable, which is how xunit theories identify it.</summary>
    public static ReferenceServer Of(string server) => ((ReferenceServer[])[Redis70, Redis88, Valkey]).Single(peer => peer.Server == server);
}
