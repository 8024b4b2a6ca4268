using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Client;
using AkkaKv.Commands.Search;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Reads the source or target cluster of a live copy directly, so that checks depend neither on the copy's local staging archive nor on the replay of that
/// archive.
/// </summary>
internal sealed class LiveCopyClusterReader(JobEventLoop loop, ServerConnectionOptions access, JobProgress progress)
{
    public ServerConnectionOptions Access => access;

    public ClusterFinder Finder { get; } = new(loop, access);

    /// <summary>A counter that increases while a master's snapshot is being prepared or read, to show that the job is making progress.</summary>
    public long Activity { get; private set; }

    /// <summary>Returns the server's INFO, or throws a transient failure if the server is not a master.</summary>
    public static async Task<ParsedInfoReply> AskMasterAsync(ServerConnection connection, CancellationToken stop)
    {
        var info = new ParsedInfoReply((await connection.RequireAsync(["INFO", "replication"], stop)).Text);
        return info["role"] == "master" ? info : throw new BackupException(BackupFailureKind.Unreachable, $"{connection.Address} is no longer a master");
    }

    /// <inheritdoc cref="ClusterLayoutMonitor.FindFirstAsync"/>
    public Task<ClusterLayout> FindFirstAsync(CancellationToken stop) => ClusterLayoutMonitor.FindFirstAsync(loop, Finder, access, long.MaxValue, stop);

    /// <summary>The masters that have slots, in the order of their slots.</summary>
    public async Task<List<ShardMaster>> FindMastersAsync(CancellationToken stop) => MastersOf(await Finder.FindAsync(stop));

    public Task<ServerConnection> ConnectAsync(HostPort address, CancellationToken stop) => ServerConnection.OpenAsync(loop, access, address, stop);

    /// <summary>Reads the masters' replication ids, which identify a server whatever address it is reached at.</summary>
    public async Task<string[]> ReadReplicationIdsAsync(CancellationToken stop) => await Task.WhenAll((await FindMastersAsync(stop)).Select(async master =>
    {
        using var connection = await ConnectAsync(master.Address, stop);
        return (await AskMasterAsync(connection, stop))["master_replid"];
    }));

    /// <summary>
    /// Computes per-slot hashes of the data in a fresh snapshot from every master. Throws a transient failure if the masters or their slots change meanwhile.
    /// </summary>
    public async Task<SlotDigests> DigestAsync(KeyPlacement countedBy, long expiredAtMs, CancellationToken stop)
    {
        var digests = new SlotDigests(countedBy);
        var layout = await Finder.FindAsync(stop);
        var masters = MastersOf(layout);
        await Task.WhenAll(masters.Select(async master =>
        {
            using var connection = await ConnectAsync(master.Address, stop);
            var info = await AskMasterAsync(connection, stop);
            var placement = KeyPlacement.Parse(info["placement_rules"]);
            using var sink = new SnapshotDigestSink(digests, master.Slots.In(placement), expiredAtMs);
            await ReadSnapshotAsync(connection, (long)info.Number("master_repl_offset"), new RdbReader(sink, SnapshotDigestSink.Limits), stop);
            digests.AddDefinitions(sink.DigestDefinitions());
            digests.LeftOut.AddRange(IndexDefinitionSet.Of(sink.Indexes).SkipErrors);
            var linksAnySlots = !layout.IsSharded
                || ((masters.Count == 1 || info["quorum_standing"].Length > 0) && info.Number("feature_level") >= FeatureLevels.RulesAcrossSlots);
            digests.SeriesRules.UnionWith(sink.SeriesRules.Rules.Where(rule => !rule.IsSplitBy(linksAnySlots ? null : placement)));
            if (linksAnySlots)
            {
                digests.AddRulesAcrossShards(sink.SeriesRules);
            }
        }));
        return masters.SequenceEqual(await FindMastersAsync(stop))
            ? digests
            : throw new BackupException(BackupFailureKind.Unreachable, $"The masters or slots of {access.Address} have changed");
    }

    private List<ShardMaster> MastersOf(ClusterLayout layout)
    {
        var masters = layout.Masters.Where(master => !master.Slots.IsEmpty).OrderBy(master => master.Slots.Ranges[0].First).ToList();
        return masters.Sum(master => master.Slots.Count) == new SlotSet(masters.SelectMany(master => master.Slots.Ranges)).Count
            ? masters
            : throw new BackupException(BackupFailureKind.Unreachable, $"Two masters of {access.Address} claim the same slot");
    }

    private async Task ReadSnapshotAsync(ServerConnection connection, long offset, RdbReader reader, CancellationToken stop)
    {
        var link = new PassiveReplicaLink(loop, connection) { Preparing = () => Activity++ };
        await link.SynchronizeAsync(null, stop);

        // Reject a snapshot that is older than this request: a master may attach a new replica to a snapshot that it is already writing.
        if (link.SnapshotOffset < offset)
        {
            throw new BackupException(BackupFailureKind.Unreachable, $"{connection.Address} is busy with an older snapshot");
        }

        try
        {
            await link.ReadSnapshotAsync(
                async piece =>
                {
                    await loop.OffloadAsync(() => reader.Feed(piece.Span));
                    progress.DoneBytes += piece.Length;
                },
                stop);
            reader.Complete();
        }
        catch (RdbFormatException e)
        {
            throw new BackupException(BackupFailureKind.Other, $"The snapshot of {connection.Address} cannot be compared: {e.Problem}");
        }
    }
}
