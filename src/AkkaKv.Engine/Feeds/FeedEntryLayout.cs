using System.Text;
using AkkaKv.Engine.Observers;

namespace AkkaKv.Engine.Feeds;

/// <summary>The fields of a feed's entry, apart from the number that its stream gives it.</summary>
internal static class FeedEntryLayout
{
    private const int KeyIndex = 3;

    /// <summary>Makes the entry for a change of a key.</summary>
    public static void WriteChange(FeedWords entry, FeedWords words, in FedChange change, int valueBytesMax)
    {
        Begin(entry, words[change.Event], words[change.Key]);
        if (valueBytesMax == 0 || change.ValueEnd == 0)
        {
            return;
        }

        entry.Add("type"u8);
        if (change.ValueBytes > valueBytesMax)
        {
            entry.Add(words[change.Type]);
            entry.Add("omitted"u8);
            entry.Add(change.ValueBytes == FedValueReader.Unreadable ? "type"u8 : "size"u8);
            return;
        }

        entry.AddRange(words, change.Type, change.ValueEnd);
    }

    /// <summary>Makes an entry that concerns no single key. Its key is empty, and it names the shard that it comes from, if there are shards.</summary>
    public static void WriteNotice(FeedWords entry, ReadOnlySpan<byte> name, string? shard)
    {
        Begin(entry, name, key: default);
        if (!string.IsNullOrEmpty(shard))
        {
            entry.Add("shard"u8);
            entry.Add(Encoding.UTF8.GetBytes(shard));
        }
    }

    /// <summary>Reads an entry of an outbox. Returns false if it is malformed.</summary>
    public static bool TryLoad(FeedWords entry, ReadOnlySpan<byte> encoded) => entry.TryLoad(encoded) && entry.Count > KeyIndex && entry.Count % 2 == 0;

    public static ReadOnlySpan<byte> KeyOf(FeedWords entry) => entry[KeyIndex];

    private static void Begin(FeedWords entry, ReadOnlySpan<byte> name, ReadOnlySpan<byte> key)
    {
        entry.Clear();
        entry.Add("event"u8);
        entry.Add(name);
        entry.Add("key"u8);
        entry.Add(key);
    }
}
