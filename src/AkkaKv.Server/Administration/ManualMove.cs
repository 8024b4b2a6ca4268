using AkkaKv.Protocol;
using AkkaKv.Settings;
using AkkaKv.Slots;

namespace AkkaKv.Server.Administration;

/// <summary>Moves slots to one shard, from all that have some of them, one after the other.</summary>
internal sealed class ManualMove(AdminSession session)
{
    /// <summary>Ends when the shard of <paramref name="node"/> has the slots.</summary>
    /// <exception cref="AdminException">It has not got all of them.</exception>
    public async Task RunAsync(HostPort node, IReadOnlyList<SlotRange> slots)
    {
        List<ListedNode> nodes = await ListedNode.AskAsync(session, node).ConfigureAwait(false);
        string masterId = nodes.First(one => one.IsMyself).MasterId;
        ListedNode target = nodes.First(one => one.Id == masterId);
        var moves = nodes.Where(one => one != target).Select(one => (From: one.Address, Slots: one.Owned(slots))).Where(move => move.Slots.Count > 0).ToList();
        foreach ((HostPort from, List<SlotRange> part) in moves)
            session.Say($"The slots {string.Join(' ', part)} move from {from} to {target.Address}.");
        if (!session.MayChange())
            return;

        // A shard that was drained would give them away again.
        if (target.SlotCount == 0)
            await session.CallAsync(target.Address, "CLUSTER", "LEAVE", "OFF").ConfigureAwait(false);
        foreach ((HostPort from, List<SlotRange> part) in moves)
            await MoveAsync(from, part, target).ConfigureAwait(false);
        session.Say($"{target.Address} has the slots {string.Join(' ', SlotRange.Join(slots))}.");
    }

    /// <summary>How far a move of CLUSTER GETSLOTMIGRATIONS is.</summary>
    public static string Progress(RespValue move) => $"{move.Field("slot_ranges")}: {move.Field("state")}, {move.Field("keys_sent")} keys sent";

    private async Task MoveAsync(HostPort from, List<SlotRange> slots, ListedNode target)
    {
        HashSet<string> earlier = [.. (await MovesAsync().ConfigureAwait(false)).Items.Select(move => move.Field("name"))];
        await session.CallAsync(from, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. slots.SelectMany(range => (string[])[$"{range.First}", $"{range.Last}"]), "NODE", target.Id])
            .ConfigureAwait(false);
        string ranges = string.Join(' ', slots.Select(range => $"{range.First}-{range.Last}"));
        RespValue? own = null;
        bool isOver = await session.FollowAsync(async () =>
        {
            // Until its turn has come, the progress is that of the move before it.
            RespValue moves = await MovesAsync().ConfigureAwait(false);
            own = moves.Items.FirstOrDefault(move => !earlier.Contains(move.Field("name")) && move.Field("slot_ranges") == ranges);
            return own?.Field("state") is "success" or "failed" or "cancelled" ? null : Progress(moves[0]);
        }).ConfigureAwait(false);
        if (!isOver)
            throw new AdminException($"The move does not advance. CLUSTER GETSLOTMIGRATIONS at {from} shows it, CLUSTER CANCELSLOTMIGRATIONS ends it.");
        if (own!.Field("state") != "success")
            throw new AdminException($"{Progress(own!)}. {own!.Field("message")}");
        session.Say($"  {Progress(own!)}; requests waited {own!.Field("write_pause_ms")} ms");

        Task<RespValue> MovesAsync() => session.CallAsync(from, "CLUSTER", "GETSLOTMIGRATIONS");
    }
}
