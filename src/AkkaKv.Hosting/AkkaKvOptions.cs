namespace AkkaKv.Hosting;

/// <summary>The options of an embedded node. By default it listens on a free loopback port and keeps its data in memory.</summary>
public sealed class AkkaKvOptions
{
    /// <summary>
    /// The address to listen on; <c>0.0.0.0</c> or <c>::</c> for all. Clients on other machines are served only with a <see cref="Password"/>, or if this is
    /// the specific address that they connect to.
    /// </summary>
    public string BindAddress { get; set; } = "127.0.0.1";

    /// <summary>The port to listen on; 0 for a free one, which <see cref="AkkaKvServer.EndPoint"/> then reports.</summary>
    public int Port { get; set; }

    /// <summary>
    /// The directory that keeps the data across restarts. An RDB file is saved periodically and when the node stops, and loaded when it starts. Only one node
    /// at a time can use it. Null: in memory only; a file that a client writes with SAVE is then deleted when the node stops.
    /// </summary>
    public string? DataDirectory { get; set; }

    /// <summary>The password that clients must authenticate with; null: none.</summary>
    public string? Password { get; set; }

    /// <summary>How many numbered databases there are, 1 to 16384.</summary>
    public int Databases { get; set; } = 16;

    /// <summary>
    /// The memory limit in bytes for the data and the client buffers; 0: no limit. The setting <c>akkakv.keyspace.eviction.policy</c> decides what happens at
    /// the limit.
    /// </summary>
    public long MaxMemory { get; set; }

    /// <summary>
    /// Whether every write is also logged to an append-only file in the <see cref="DataDirectory"/>, so that none is lost when the process ends.
    /// </summary>
    public bool AppendOnly { get; set; }

    /// <summary>
    /// The time of day by which keys expire and stream entries get their ids. Null: the application's registered <see cref="System.TimeProvider"/> if the node
    /// was added to its services, and otherwise the system's. Blocking commands always time out in real time.
    /// </summary>
    public TimeProvider? TimeProvider { get; set; }

    /// <summary>
    /// Any other setting by its path in <c>reference.conf</c>: <c>Settings["akkakv.gateway.max-clients"] = "100"</c>. These override the other options. Lists
    /// are written with commas.
    /// </summary>
    public IDictionary<string, string> Settings { get; } = new Dictionary<string, string>(StringComparer.Ordinal);
}
