using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Server.Administration;

/// <summary>Moves slots to one shard from their current owners, one owner at a time.</summary>
internal sealed class ManualSlotMove(AdminSession session)
{
    /// <summary>Moves the slots, and returns once the shard of <paramref name="node"/> owns them.</summary>
    /// <exception cref="AdminException">The shard has not received all of the slots.</exception>
    public async Task RunAsync(HostPort node, IReadOnlyList<SlotRange> slots)
    {
        List<ClusterNodesEntry> nodes = await ClusterNodesEntry.AskAsync(session, node).ConfigureAwait(false);
        string masterId = nodes.First(one => one.IsMyself).MasterId;
        ClusterNodesEntry target = nodes.First(one => one.Id == masterId);
        var moves = nodes.Where(one => one != target).Select(one => (From: one.Address, Slots: one.Owned(slots))).Where(move => move.Slots.Count > 0).ToList();
        foreach ((HostPort from, List<SlotRange> part) in moves)
        {
            session.Say($"The slots {string.Join(' ', part)} move from {from} to {target.Address}.");
        }

        if (!session.MayChange())
        {
            return;
        }

        // If the target shard has no hash slots, it may have been drained with CLUSTER LEAVE. Send CLUSTER LEAVE OFF, or the shard would give its new slots
        // away again.
        if (target.SlotCount == 0)
        {
            await session.CallAsync(target.Address, "CLUSTER", "LEAVE", "OFF").ConfigureAwait(false);
        }

        foreach ((HostPort from, List<SlotRange> part) in moves)
        {
            await MoveAsync(from, part, target).ConfigureAwait(false);
        }

        session.Say($"{target.Address} has the slots {string.Join(' ', SlotRange.Join(slots))}.");
    }

    /// <summary>Formats the progress of a move from CLUSTER GETSLOTMIGRATIONS.</summary>
    public static string Progress(RespValue move) => $"{move.Field("slot_ranges")}: {move.Field("state")}, {move.Field("keys_sent")} keys sent";

    private async Task MoveAsync(HostPort from, List<SlotRange> slots, ClusterNodesEntry target)
    {
        HashSet<string> earlier = [.. (await MovesAsync().ConfigureAwait(false)).Items.Select(move => move.Field("name"))];
        await session.CallAsync(
            from, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. slots.SelectMany(range => (string[])[$"{range.First}", $"{range.Last}"]), "NODE", target.Id])
            .ConfigureAwait(false);
        string ranges = string.Join(' ', slots.Select(range => $"{range.First}-{range.Last}"));
        RespValue? own = null;
        bool isOver = await session.FollowAsync(async () =>
        {
            // While the requested slot move is still queued, show the progress of the move ahead of it.
            RespValue moves = await MovesAsync().ConfigureAwait(false);
            own = moves.Items.FirstOrDefault(move => !earlier.Contains(move.Field("name")) && move.Field("slot_ranges") == ranges);
            return own?.Field("state") is "success" or "failed" or "cancelled" ? null : Progress(moves[0]);
        }).ConfigureAwait(false);
        if (!isOver)
        {
            throw new AdminException($"The move does not advance. CLUSTER GETSLOTMIGRATIONS at {from} shows it, CLUSTER CANCELSLOTMIGRATIONS ends it.");
        }

        if (own!.Field("state") != "success")
        {
            throw new AdminException($"{Progress(own!)}. {own!.Field("message")}");
        }

        session.Say($"  {Progress(own!)}; requests waited {own!.Field("write_pause_ms")} ms");

        Task<RespValue> MovesAsync() => session.CallAsync(from, "CLUSTER", "GETSLOTMIGRATIONS");
    }
}
