using AkkaKv.Keyspace.Values.Streams;

namespace AkkaKv.Commands.Handlers.Streams;

/// <summary>
/// Computes a stream consumer group's entries-read counter and lag. Redis has corrected its rules for them since 7.0, so the <c>redis-version</c> setting
/// selects which rules apply.
/// </summary>
internal static class ConsumerGroupLagCalculator
{
    /// <summary>Computes a consumer group's entries-read counter after the next stream entry is delivered to the group.</summary>
    public static long EntriesReadAfter(this CommandContext context, in StreamView view, StreamGroup group, StreamId next)
    {
        bool isRedis8 = context.Settings.RepliesAsRedis8;
        bool canCount = isRedis8 ? group.LastId >= view.FirstId && !HasGapFrom(view, group.LastId) : !view.HasDeletedFrom(next);
        return group.EntriesRead != StreamGroup.UnknownEntriesRead && canCount ? group.EntriesRead + 1
            : view.EntriesAdded == 0 ? group.EntriesRead
            : isRedis8 ? AddedUpTo(view, next)
            : view.AddedUpTo(next);
    }

    /// <summary>Gets a consumer group's lag, the number of stream entries that it has not read yet. Returns false if the lag is unknown.</summary>
    public static bool TryGetLag(this CommandContext context, in StreamView view, StreamGroup group, out long lag)
    {
        if (!context.Settings.RepliesAsRedis8)
        {
            return view.TryGetLag(group, out lag);
        }

        if (view.EntriesAdded == 0 || view.Length == 0 || (group.LastId < view.FirstId && view.MaxDeletedId < view.FirstId))
        {
            lag = view.EntriesAdded == 0 ? 0 : view.Length;
            return true;
        }

        long read = group.EntriesRead != StreamGroup.UnknownEntriesRead && !HasGapFrom(view, group.LastId) ? group.EntriesRead : AddedUpTo(view, group.LastId);
        lag = view.EntriesAdded - read;
        return read != StreamGroup.UnknownEntriesRead;
    }

    private static bool HasGapFrom(in StreamView view, StreamId id) => view.Length > 0 && view.MaxDeletedId != StreamId.Min && id <= view.MaxDeletedId;

    private static long AddedUpTo(in StreamView view, StreamId id) =>
        view.Length > 0 && id != StreamId.Min && id < view.MaxDeletedId ? StreamGroup.UnknownEntriesRead : view.AddedUpTo(id);
}
