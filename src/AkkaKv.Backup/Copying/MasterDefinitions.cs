using System.Text;
using AkkaKv.Backup.Servers;
using AkkaKv.Client;

namespace AkkaKv.Backup.Copying;

/// <summary>A master's users, settings and feeds as they are now. Those of a restore point may be two seconds old.</summary>
/// <param name="Users">The lines of ACL LIST in Latin-1; empty if the login may not read them.</param>
/// <param name="Settings">As <see cref="Archives.RestorePoint.Settings"/>.</param>
/// <param name="Feeds">The value of the setting <c>feeds</c>, also if it comes from a configuration.</param>
/// <param name="WaitingEntries">The number of entries in the master's outboxes.</param>
/// <param name="StalledMs">The longest time for which an outbox with entries has delivered none.</param>
internal sealed record MasterDefinitions(IReadOnlyList<string> Users, IReadOnlyList<string> Settings, string Feeds, long WaitingEntries, long StalledMs)
{
    public bool HasFeeds => Feeds.Length > 0 || WaitingEntries > 0;

    /// <summary>Takes one round trip.</summary>
    public static async Task<MasterDefinitions> ReadAsync(ServerConnection connection, CancellationToken stop)
    {
        connection.Send("ACL", "LIST");
        connection.Send("CHECKPOINT", "SETTINGS");
        connection.Send("INFO", "feeds");
        var (users, settings, info) = (await ReadListAsync("ACL LIST"), await ReadListAsync("CHECKPOINT SETTINGS"), await connection.ReadAsync(stop));
        var feeds = info.IsError ? throw connection.Refusal("INFO", info.Text) : new ParsedInfoReply(info.Text);
        return new MasterDefinitions(
            [.. users.Select(Encoding.Latin1.GetString)], [.. settings.Select(Encoding.UTF8.GetString).Chunk(2).Select(pair => string.Join(' ', pair))],
            feeds["feed_rules"], (long)feeds.Number("feed_waiting_entries"), (long)feeds.Number("feed_stalled_ms"));

        // The follower has warned of a missing right when it began to record.
        async Task<List<byte[]>> ReadListAsync(string command) => await connection.ReadAsync(stop) switch
        {
            { IsError: false } reply => [.. reply.Items.Select(item => item.Bytes)],
            var error when error.Text.StartsWith("NOPERM", StringComparison.Ordinal) => [],
            var error => throw connection.Refusal(command, error.Text),
        };
    }
}
