using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>
/// The state of a master that a Redis Sentinel has written into its sentinel.conf, for an AkkaKv sentinel that replaces it. It is used until the sentinel has
/// state of its own for that master.
/// </summary>
/// <param name="Sentinels">The other sentinels: id and address.</param>
/// <param name="Replicas">The addresses of the master's known replicas.</param>
/// <param name="ConfigEpoch">The epoch in which the master was promoted; 0 for none.</param>
/// <param name="LeaderEpoch">The newest epoch in which a vote was given.</param>
public sealed record ConfigFileSentinelState(
    IReadOnlyList<(string Id, HostPort Address)> Sentinels, IReadOnlyList<HostPort> Replicas, int ConfigEpoch, int LeaderEpoch)
{
    private const int IdDigits = 40;

    /// <summary>An empty sentinel state, with no known sentinels, replicas or epochs.</summary>
    public static ConfigFileSentinelState None { get; } = new([], [], 0, 0);

    /// <summary>Whether any sentinels, replicas or epochs are declared.</summary>
    public bool IsAny => Sentinels.Count > 0 || Replicas.Count > 0 || ConfigEpoch > 0 || LeaderEpoch > 0;

    internal static bool IsId(string text) => text.Length == IdDigits && text.All(char.IsAsciiHexDigit);

    internal static ConfigFileSentinelState Read(SettingsReader reader, string at, string? defaults)
    {
        string? Default(string key) => defaults is null ? null : $"{defaults}.{key}";
        var sentinels = new List<(string Id, HostPort Address)>();
        foreach (var item in reader.List($"{at}.known-sentinels", Default("known-sentinels")))
        {
            if (item.Split(' ', 2) is [var id, var rest] && IsId(id) && HostPort.TryParse(rest, out var address))
            {
                sentinels.Add((id, address));
            }
            else
            {
                reader.Report($"{at}.known-sentinels", $"expected a list of \"ID HOST PORT\" with ids of 40 hexadecimal digits, found the item '{item}'");
            }
        }
        var replicas = new List<HostPort>();
        foreach (var item in reader.List($"{at}.known-replicas", Default("known-replicas")))
        {
            if (HostPort.TryParse(item, out var address))
            {
                replicas.Add(address);
            }
            else
            {
                reader.Report($"{at}.known-replicas", $"expected a list of \"HOST PORT\", found the item '{item}'");
            }
        }
        var known = new ConfigFileSentinelState(
            sentinels,
            replicas,
            reader.Whole($"{at}.config-epoch", 0, int.MaxValue, Default("config-epoch")),
            reader.Whole($"{at}.leader-epoch", 0, int.MaxValue, Default("leader-epoch")));
        return known.IsAny ? known : None;
    }
}
