using AkkaKv.Sentinel.State;

namespace AkkaKv.Sentinel.Requests;

/// <summary>The sentinel-wide options of SENTINEL CONFIG GET and SET.</summary>
public sealed record SentinelOptions
{
    /// <summary>Whether host names are accepted instead of IP addresses.</summary>
    public bool ResolveHostnames { get; init; }

    /// <summary>Whether host names are shown instead of addresses.</summary>
    public bool AnnounceHostnames { get; init; }

    /// <summary>The <c>announce-ip</c> option: the host that this sentinel announces; empty to announce its actual address.</summary>
    public string AnnounceIp { get; init; } = "";

    /// <summary>The <c>announce-port</c> option: the port that this sentinel announces; 0 to announce the port it listens on.</summary>
    public int AnnouncePort { get; init; }

    /// <summary>User name for sentinels that authenticate to each other by RESP.</summary>
    public string SentinelUser { get; init; } = "";

    /// <summary>Password for sentinels that authenticate to each other by RESP.</summary>
    public string SentinelPassword { get; init; } = "";

    /// <summary>Whether hash slots are moved automatically to balance the load between shards; null if the cluster is not sharded.</summary>
    public bool? Balance { get; init; }

    /// <summary>Space-separated names of the shards that are excluded from balancing.</summary>
    public string BalanceExcept { get; init; } = "";

    /// <summary>
    /// The <c>awaits-restore</c> option: whether the cluster is still waiting to be restored from a backup; see <see cref="SentinelState.AwaitsRestore"/>.
    /// SENTINEL CONFIG SET can only turn it off.
    /// </summary>
    public bool AwaitsRestore { get; init; }

    /// <summary>Whether SENTINEL SET may not change scripts. Only the configuration can set this, never a client.</summary>
    public bool DenyScriptsReconfig { get; init; } = true;

    /// <summary>The options by name, in the order in which CONFIG GET shows them.</summary>
    public IEnumerable<(string Name, string Value)> List()
    {
        yield return ("resolve-hostnames", ResolveHostnames ? "yes" : "no");
        yield return ("announce-hostnames", AnnounceHostnames ? "yes" : "no");
        yield return ("announce-ip", AnnounceIp);
        yield return ("announce-port", AnnouncePort.ToString(System.Globalization.CultureInfo.InvariantCulture));
        yield return ("sentinel-user", SentinelUser);
        yield return ("sentinel-pass", SentinelPassword);
        if (Balance is not { } balance)
        {
            yield break;
        }

        yield return ("balance", balance ? "yes" : "no");
        yield return ("balance-except", BalanceExcept);
        yield return ("awaits-restore", AwaitsRestore ? "yes" : "no");
    }

    /// <summary>Whether SENTINEL CONFIG has an option with this name.</summary>
    public bool Has(string name) => List().Any(option => option.Name == name);

    /// <summary>Returns a copy of the sentinel's options with the named option changed; null if the name or value is invalid.</summary>
    public SentinelOptions? With(string name, string value) => name switch
    {
        "resolve-hostnames" => YesOrNo(value) is { } flag ? this with { ResolveHostnames = flag } : null,
        "announce-hostnames" => YesOrNo(value) is { } flag ? this with { AnnounceHostnames = flag } : null,
        "announce-ip" => this with { AnnounceIp = value },
        "announce-port" => SentinelArguments.TryParse(value, out var port) && port is >= 0 and <= 65535
            ? this with { AnnouncePort = (int)port }
            : null,
        "sentinel-user" => this with { SentinelUser = value },
        "sentinel-pass" => this with { SentinelPassword = value },
        "balance" => YesOrNo(value) is { } flag ? this with { Balance = flag } : null,
        "balance-except" => this with { BalanceExcept = value },
        "awaits-restore" => YesOrNo(value) is false ? this with { AwaitsRestore = false } : null,
        _ => null,
    };

    /// <summary>Describes the sentinel's options for the log, without the password.</summary>
    public override string ToString() => $"announce {AnnounceIp}:{AnnouncePort}";

    private static bool? YesOrNo(string value) => value.ToLowerInvariant() switch
    {
        "yes" => true,
        "no" => false,
        _ => null,
    };
}
