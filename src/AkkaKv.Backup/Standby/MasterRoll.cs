using AkkaKv.Backup.Copying;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Standby;

/// <summary>Connections to all masters of a cluster, which ask each for its role and its offset in one round trip.</summary>
/// <remarks>
/// The catalog alone does not stop writes, because a shard serves while it reaches no sentinels. A master that has the role and then commits a checkpoint
/// was the master of its slots with that role. Its successors check the catalog before they take a write.
/// </remarks>
internal sealed class MasterRoll(JobEventLoop loop) : IDisposable
{
    private const long ConfirmationMaxMs = 2_000;
    private const long PollMs = 10;

    private readonly List<(string Shard, ServerConnection Connection)> _masters = [];

    public async Task ConnectAsync(LiveCopyClusterReader cluster, CancellationToken stop) => await Task.WhenAll(
        (await cluster.Finder.FindAsync(stop)).Masters.Select(async master => _masters.Add((master.Shard, await cluster.ConnectAsync(master.Address, stop)))));

    /// <summary>Returns the positions of the masters with slots, once every master has an accepted role. Throws a transient failure if one does not.</summary>
    public async Task<List<ShardStreamPosition>> ConfirmAsync(Func<StandbyRole, bool> isAccepted, CancellationToken stop)
    {
        var answers = await Task.WhenAll(_masters.Select(master => AskAsync(master.Shard, master.Connection, isAccepted, stop)));
        var owners = answers.Where(shard => !shard.Slots.IsEmpty).OrderBy(shard => shard.Slots.Ranges[0].First).ToList();
        return owners.Sum(shard => shard.Slots.Count) == KeySlot.Count && new SlotSet(owners.SelectMany(shard => shard.Slots.Ranges)).IsAll
            && owners.TrueForAll(shard => shard.Slots.Placement.Equals(owners[0].Slots.Placement))
            ? owners
            : throw new BackupException(BackupFailureKind.Unreachable, "Not every slot has exactly one master that answers");
    }

    /// <summary>Reads what each master has besides its keys.</summary>
    public async Task<Dictionary<string, MasterDefinitions>> ReadDefinitionsAsync(CancellationToken stop) =>
        (await Task.WhenAll(_masters.Select(async master => (master.Shard, await MasterDefinitions.ReadAsync(master.Connection, stop))))).ToDictionary();

    public void Dispose() => _masters.ForEach(master => master.Connection.Dispose());

    private async Task<ShardStreamPosition> AskAsync(string shard, ServerConnection connection, Func<StandbyRole, bool> isAccepted, CancellationToken stop)
    {
        for (var endMs = loop.NowMs + ConfirmationMaxMs; loop.NowMs < endMs; await loop.DelayAsync(PollMs, stop))
        {
            connection.Send("STANDBY", "ROLE");
            connection.Send("CHECKPOINT", "MARK", "0");
            connection.Send("CHECKPOINT", "COMMIT");
            var (role, mark, _) = (await ReadAsync("STANDBY"), await ReadAsync("CHECKPOINT"), await ReadAsync("CHECKPOINT"));
            if (isAccepted(PairedCluster.RoleIn(role)) && mark.Items is [var id, var offset, var owned, ..] && SlotSet.TryParse(owned.Text, out var slots))
            {
                return new ShardStreamPosition(shard, new(id.Text, offset.Integer, Database: 0), slots.In(MasterCheckpointClient.PlacementOf(mark)));
            }
        }

        throw new BackupException(BackupFailureKind.Unreachable, $"{connection.Address} has not confirmed its cluster's role");

        async Task<RespValue> ReadAsync(string command) =>
            await connection.ReadAsync(stop) is var reply && reply.IsError ? throw connection.Refusal(command, reply.Text) : reply;
    }
}
