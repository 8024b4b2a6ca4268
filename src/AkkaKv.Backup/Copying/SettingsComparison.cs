using AkkaKv.Definitions.Parameters;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Tells the operator which settings an application will find changed after the cutover. A copy carries only those that were set through the source's routers,
/// so none of a configuration file, and none at all of Redis.
/// </summary>
internal static class SettingsComparison
{
    public static async Task ReportAsync(JobEventLoop loop, LiveCopyClusterReader source, LiveCopyClusterReader target, CancellationToken stop)
    {
        try
        {
            var atSource = await ReadAsync(source, stop);
            var atTarget = await ReadAsync(target, stop);
            foreach (var (name, value) in atSource)
            {
                if (atTarget.TryGetValue(name, out var other) && other != value)
                {
                    loop.Log.Warning("The setting {0} will differ: it is \"{1}\" at the source, and \"{2}\" at the target.", name, value, other);
                }
            }
        }
        catch (BackupException e)
        {
            loop.Log.Warning("The settings were not compared, so check at least maxmemory-policy and notify-keyspace-events yourself. {0}", e.Message);
        }
    }

    /// <summary>Reads a master's settings, without secrets, addresses and paths. A setting with two names is listed once.</summary>
    private static async Task<SortedDictionary<string, string>> ReadAsync(LiveCopyClusterReader cluster, CancellationToken stop)
    {
        var settings = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var master in (await cluster.FindMastersAsync(stop)).Take(1))
        {
            using var connection = await cluster.ConnectAsync(master.Address, stop);
            foreach (var pair in (await connection.RequireAsync(["CONFIG", "GET", "*"], stop)).Items.Chunk(2))
            {
                if (pair is [var name, var value] && ConfigTable.Find(name.Text) is ({ IsBackedUp: true } or { Name: "databases" }) and var parameter)
                {
                    settings[parameter.Name] = value.Text;
                }
            }
        }

        return settings;
    }
}
