using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.Administration;

/// <summary>
/// Controls automatic slot balancing. Each sentinel has its own copy of these settings, and any of them can start a move, so changes are sent to all.
/// </summary>
/// <param name="session">The command's connections and output.</param>
/// <param name="sentinel">The address of any sentinel of the cluster.</param>
internal sealed class SlotBalanceControl(AdminSession session, HostPort sentinel)
{
    private const string Balance = "balance";
    private const string Pinned = "balance-except";

    /// <summary>Prints the balancing settings, and the running and planned moves.</summary>
    public async Task ShowPlanAsync()
    {
        RespValue options = await OptionsAsync().ConfigureAwait(false);
        session.Say($"Balancing is {(options.Field(Balance) == "yes" ? "on" : "paused")}. Pinned: {Listed(options.Field(Pinned))}.");
        RespValue plan = await session.CallAsync(sentinel, "SENTINEL", "PLAN").ConfigureAwait(false);
        foreach (string line in plan.Items.Select(item => item.Text).DefaultIfEmpty("Nothing is about to move."))
        {
            session.Say(line);
        }
    }

    /// <summary>Pauses or resumes balancing.</summary>
    public async Task SwitchAsync(bool isOn)
    {
        await ShowPlanAsync().ConfigureAwait(false);
        session.Say(isOn ? "From now on slots move automatically." : "From now on no slots move automatically, except from shards that are leaving.");
        await SetAsync(Balance, isOn ? "yes" : "no").ConfigureAwait(false);
    }

    /// <summary>Excludes shards from balancing, or includes them again.</summary>
    public async Task PinAsync(string[] shards, bool isPinned)
    {
        string[] before = (await OptionsAsync().ConfigureAwait(false)).Field(Pinned).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string[] known = await ShardsAsync().ConfigureAwait(false);
        if (shards.Except(known).Except(before).FirstOrDefault() is { } unknown)
        {
            throw new AdminException($"There is no shard '{unknown}'. There are: {Listed(string.Join(' ', known))}.");
        }

        string after = string.Join(' ', isPinned ? before.Union(shards) : before.Except(shards));
        session.Say($"Pinned from now on: {Listed(after)}.");
        await SetAsync(Pinned, after).ConfigureAwait(false);
    }

    private static string Listed(string names) => names.Length > 0 ? names : "none";

    private async Task<RespValue> OptionsAsync()
    {
        if ((await session.CallAsync(sentinel, "ROLE").ConfigureAwait(false)).Items is not [{ Text: "sentinel" }, ..])
        {
            throw new AdminException($"{sentinel} is not a sentinel. Give the address of one, such as {sentinel with { Port = StartDirectory.SentinelPort }}.");
        }

        RespValue options = await session.CallAsync(sentinel, "SENTINEL", "CONFIG", "GET", "balance*").ConfigureAwait(false);
        return options.Items.Count > 0 ? options : throw new AdminException($"The cluster of {sentinel} has no shards.");
    }

    private async Task<string[]> ShardsAsync() => [.. (await session.CallAsync(sentinel, "ROLE").ConfigureAwait(false))[1].Items.Select(name => name.Text)];

    /// <summary>
    /// Sets a balancing option on every reachable sentinel. An unreachable sentinel does not prevent that, because an operator may need to pause balancing
    /// precisely when a sentinel is down.
    /// </summary>
    private async Task SetAsync(string option, string value)
    {
        if (await ShardsAsync().ConfigureAwait(false) is not [var any, ..])
        {
            throw new AdminException($"{sentinel} watches no shard yet, and cannot name the other sentinels.");
        }

        RespValue others = await session.CallAsync(sentinel, "SENTINEL", "SENTINELS", any).ConfigureAwait(false);
        if (!session.MayChange())
        {
            return;
        }

        var failures = new List<string>();
        foreach (HostPort one in others.Items.Select(other => new HostPort(other.Field("ip"), int.Parse(other.Field("port"), CultureInfo.InvariantCulture)))
            .Prepend(sentinel))
        {
            try
            {
                await session.CallAsync(one, "SENTINEL", "CONFIG", "SET", option, value).ConfigureAwait(false);
                session.Say($"  {one} is updated");
            }
            catch (AdminException failure)
            {
                failures.Add(failure.Message);
            }
        }
        if (failures.Count > 0)
        {
            throw new AdminException($"Not all sentinels were updated; run the command again when they are back. {string.Join("; ", failures)}");
        }
    }
}
