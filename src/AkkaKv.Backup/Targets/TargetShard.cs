using System.Globalization;
using System.Text;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Engine.Execution;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// A connection to one master of the cluster that a restore or copy writes to. It identifies itself as a router, so that a transaction may span hash slots and
/// changed settings reach the replicas. Between calls, database 0 is selected and no reply is outstanding; after an exception the connection is unusable.
/// </summary>
internal sealed class TargetShard(string name, ServerConnection connection, SlotSet slots, string replicationId, TargetMasterInfo facts) : IDisposable
{
    public const string ClientName = "akkakv-restore-or-copy";

    public string Name => name;

    public ServerConnection Connection => connection;

    public SlotSet Slots => slots;

    public string ReplicationId => replicationId;

    public TargetMasterInfo MasterInfo { get; private set; } = facts;

    /// <summary>The shortest time that a transaction has taken, including the master's wait for its quorum; null before the first.</summary>
    public long? RoundTripMs { get; set; }

    public static async Task<ServerConnection> ConnectAsync(JobEventLoop loop, ServerConnectionOptions access, HostPort address, CancellationToken stop)
    {
        var connection = await ServerConnection.OpenAsync(loop, access, address, stop);
        try
        {
            // Name the connection, because the server's log and backups record which client ran a FLUSHALL or FLUSHDB. This comes first, because a node
            // ignores the certificate of a connection that begins with CLIENT ROUTED.
            await connection.CallAsync(["CLIENT", "SETNAME", ClientName], stop);
            var id = (loop.Machine.Random.NextUInt64() >> 12) | (1UL << 52);
            await connection.RequireAsync(["CLIENT", "ROUTED", id.ToString(CultureInfo.InvariantCulture)], stop);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public static async Task<TargetShard> OpenAsync(JobEventLoop loop, ServerConnectionOptions access, ShardMaster master, CancellationToken stop)
    {
        var connection = await ConnectAsync(loop, access, master.Address, stop);
        try
        {
            await connection.RequireAsync(["CLIENT", "CAPA", "replay"], stop);
            var (replicationId, slots) = await ReadRoleAsync(connection, stop);
            return new TargetShard(master.Shard, connection, slots, replicationId, await TargetMasterInfo.ReadAsync(connection, stop));
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public async Task RefreshMasterInfoAsync(CancellationToken stop) => MasterInfo = await TargetMasterInfo.ReadAsync(connection, stop);

    /// <summary>Throws a transient exception unless the node is still the master of the same slots.</summary>
    public async Task CheckRoleAsync(CancellationToken stop)
    {
        var now = await ReadRoleAsync(connection, stop);
        if (now.ReplicationId != replicationId || !now.Slots.Equals(slots) || !now.Slots.Placement.Equals(slots.Placement))
        {
            throw Changed("its slots or its role have changed");
        }
    }

    /// <summary>
    /// Finds the keys that mark an unfinished restore or copy, whichever run has set them. In a large database, asking for every possible name of such a key is
    /// cheaper than scanning.
    /// </summary>
    public async Task<IEnumerable<(string Key, string Value)>> FindMarksAsync(CancellationToken stop)
    {
        var keys = (await connection.RequireAsync(["DBSIZE"], stop)).Integer <= KeySlot.Count
            ? (await connection.RequireAsync(["KEYS", JobMarkerKeyValue.KeyPattern], stop)).Items.Where(key => ImportMarkerKeys.IsKey(key.Bytes))
                .Select(key => key.Text)
            : Enumerable.Range(0, KeySlot.Count).Where(slots.Has)
                .SelectMany(slot => (string[])[JobMarkerKeyValue.KeyOf("restore", slot), JobMarkerKeyValue.KeyOf("copy", slot)]);
        var found = new List<(string, string)>();
        foreach (var some in keys.Chunk(8192))
        {
            var values = await connection.RequireAsync(["MGET", .. some], stop);
            found.AddRange(some.Zip(values.Items).Where(pair => !pair.Second.IsNull).Select(pair => (pair.First, pair.Second.Text)));
        }

        await CheckRoleAsync(stop);
        return found;
    }

    /// <summary>
    /// Writes a WATCH of a marker key, so that the next transaction fails if the key changes. Must be followed by <see cref="ReadWatchAsync"/>.
    /// </summary>
    public static void WriteWatch(OutputBuffer requests, string key)
    {
        RequestWriter.Write(requests, "WATCH", key);
        RequestWriter.Write(requests, "MGET", key);
        RequestWriter.Write(requests, "CLIENT", "IMPORT-SOURCE", "ON");
    }

    /// <summary>
    /// Reads the replies to watching the restore or copy job's progress marker key on a target master. Throws a transient exception if the key has an
    /// unexpected value, or if <c>import-mode</c> is needed but is off.
    /// </summary>
    public async Task ReadWatchAsync(string? expected, bool needsImportMode, CancellationToken stop)
    {
        await ReadAsync("WATCH", stop);
        var value = (await ReadAsync("MGET", stop))[0];
        if ((value.IsNull ? null : value.Text) != expected)
        {
            throw Changed("its mark has changed");
        }

        if (await connection.ReadAsync(stop) is { IsError: true, Text: var error } && needsImportMode)
        {
            throw error.StartsWith("ERR", StringComparison.Ordinal) ? Changed("import-mode is off") : connection.Refusal("CLIENT IMPORT-SOURCE", error);
        }
    }

    public async Task WatchAsync(string key, string? expected, bool needsImportMode, CancellationToken stop)
    {
        var requests = new OutputBuffer();
        RequestWriter.Write(requests, "UNWATCH");
        WriteWatch(requests, key);
        connection.Send(requests);
        await ReadAsync("UNWATCH", stop);
        await ReadWatchAsync(expected, needsImportMode, stop);
    }

    public async Task<RespValue> ScanAsync(int database, string cursor, byte[]? glob, int scale, CancellationToken stop)
    {
        var requests = new OutputBuffer();
        string[] words = ["SCAN", cursor, "COUNT", (2000 * scale).ToString(CultureInfo.InvariantCulture), "MATCH"];
        RequestWriter.Write(requests, "SELECT", database.ToString(CultureInfo.InvariantCulture));
        RequestWriter.Write(requests, new OwnedRequestArguments([.. words.Select(Encoding.ASCII.GetBytes), glob ?? "*"u8.ToArray()]).View);
        RequestWriter.Write(requests, "SELECT", "0");
        connection.Send(requests);
        await ReadAsync("SELECT", stop);
        var page = await ReadAsync("SCAN", stop);
        await ReadAsync("SELECT", stop);
        await CheckRoleAsync(stop);
        return page;
    }

    /// <summary>Returns the next reply, or throws its error.</summary>
    public async Task<RespValue> ReadAsync(string command, CancellationToken stop)
    {
        var reply = await connection.ReadAsync(stop);
        return reply.IsError ? throw Refusal(command, reply.Text) : reply;
    }

    public BackupException Refusal(string command, string error)
    {
        error = error.Replace("EXECABORT Transaction discarded because of: ", "", StringComparison.Ordinal);
        if (!error.StartsWith("OOM", StringComparison.Ordinal))
        {
            return connection.Refusal(command, error);
        }

        return connection.Refusal(
            command, $"{error.TrimEnd('.')}. Raise its maxmemory, add shards or remove keys, and run this again. The target of a copy evicts nothing.");
    }

    public BackupException Changed(string what) => new(BackupFailureKind.Unreachable, $"{connection.Address}: {what}");

    public void Dispose() => connection.Dispose();

    private static async Task<(string ReplicationId, SlotSet Slots)> ReadRoleAsync(ServerConnection connection, CancellationToken stop)
    {
        var reply = await connection.RequireAsync(["CHECKPOINT", "MARK", "0"], stop);
        return reply.Items is [var id, _, var text, ..] && SlotSet.TryParse(text.Text, out var slots)
            ? (id.Text, slots.In(MasterCheckpointClient.PlacementOf(reply)))
            : throw new BackupException(
                BackupFailureKind.Other, $"{connection.Address} has not reported its slots. Use the same release of akkakv as the target does.");
    }
}
