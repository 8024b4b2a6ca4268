using AkkaKv.Engine.Feeds;

namespace AkkaKv.Commands.Handlers.Information;

/// <summary>INFO's section on change feeds. A server that has none leaves it out.</summary>
internal sealed class FeedInfoSection(ChangeFeeds feeds)
{
    public void Write(CommandContext context, InfoText text)
    {
        if (context.Settings.Feeds.Count == 0 && feeds.Outboxes.Bytes == 0)
        {
            return;
        }

        text.Section("Feeds");
        text.Field("feed_count", context.Settings.Feeds.Count);
        text.Field("feed_rules", context.Settings.Feeds.ToString());
        text.Field("feed_added_entries", feeds.AddedCount);
        text.Field("feed_dropped_entries", feeds.DroppedCount);
        text.Field("feed_waiting_entries", feeds.WaitingCount);
        text.Field("feed_waiting_bytes", feeds.Outboxes.Bytes);
        text.Field("feed_stalled_ms", feeds.StalledMs);
    }
}
