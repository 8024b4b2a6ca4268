using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace AkkaKv.Definitions.Parameters;

/// <summary>All change feeds: the value of the setting <c>feeds</c>. Instances never change.</summary>
/// <remarks>The text is pairs of words. Each feed begins with <c>stream</c>, as in <c>stream changes prefix user: values 4096</c>.</remarks>
public sealed class FeedRules
{
    /// <summary>Begins the keys that the server and its tools keep for themselves. No feed reports them.</summary>
    public const string InternalPrefix = "akkakv:";

    /// <summary>The greatest number of feeds. A change may be compared with all of them.</summary>
    private const int FeedsMax = 16;

    private readonly FeedRule[] _feeds;
    private readonly Initials _initials;

    /// <summary>The first eight bytes of each prefix.</summary>
    private readonly (ulong Bytes, ulong Mask)[] _heads;

    private FeedRules(IEnumerable<FeedRule> feeds)
    {
        _feeds = [.. feeds.OrderBy(feed => feed.Stream, StringComparer.Ordinal)];
        _heads = [.. _feeds.SelectMany(feed => feed.Prefixes.DefaultIfEmpty("").Append(InternalPrefix)).Select(HeadOf).Distinct()];
        for (int initial = 0; initial <= byte.MaxValue; initial++)
        {
            _initials[initial] = Array.Exists(_heads, head => (initial & (byte)head.Mask) == (byte)head.Bytes);
        }
    }

    /// <summary>No feeds.</summary>
    public static FeedRules None { get; } = new([]);

    /// <summary>The feeds, sorted by their streams.</summary>
    public ReadOnlySpan<FeedRule> All => _feeds;

    /// <summary>The number of feeds.</summary>
    public int Count => _feeds.Length;

    /// <summary>Reads the text of the setting. Returns what is wrong with it, or null.</summary>
    public static string? Parse(string text, out FeedRules rules)
    {
        rules = None;
        List<List<string>> feeds = [];
        foreach (string[] pair in text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Chunk(2))
        {
            if (pair is [var word, var stream] && word.Equals("stream", StringComparison.OrdinalIgnoreCase))
            {
                feeds.Add([stream]);
            }
            else if (feeds.Count > 0)
            {
                feeds[^1].AddRange(pair);
            }
            else
            {
                return "expected feeds such as 'stream changes prefix user:'";
            }
        }

        FeedRules parsed = None;
        foreach (List<string> words in feeds)
        {
            if ((FeedRule.Parse(words, out FeedRule? feed) ?? parsed.TryAdd(feed!, out parsed)) is { } wrong)
            {
                return wrong;
            }
        }

        rules = parsed;
        return null;
    }

    /// <summary>Makes these rules with a further feed, which replaces one with the same stream. Returns why that is impossible, or null.</summary>
    public string? TryAdd(FeedRule feed, out FeedRules rules)
    {
        rules = new FeedRules([.. Without(feed.Stream)._feeds, feed]);
        return rules.Count > FeedsMax ? $"there can be at most {FeedsMax} feeds" : null;
    }

    /// <summary>These rules without the feed of a stream.</summary>
    public FeedRules Without(string stream) => new(_feeds.Where(feed => feed.Stream != stream));

    /// <summary>False if a key is certainly of no interest to any feed, by its first bytes. Most writes ask nothing else.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MayCover(ReadOnlySpan<byte> key) => _initials[key.IsEmpty ? (byte)0 : key[0]] && MatchesHead(key);

    /// <summary>Whether a feed covers a key. None covers the streams of the feeds.</summary>
    public bool Cover(int database, ReadOnlySpan<byte> key)
    {
        foreach (FeedRule feed in _feeds)
        {
            if (feed.Covers(database, key))
            {
                return !HasStream(key) && !key.StartsWith("akkakv:"u8);
            }
        }

        return false;
    }

    /// <summary>Whether a key has the name of a feed's stream.</summary>
    public bool HasStream(ReadOnlySpan<byte> key)
    {
        foreach (FeedRule feed in _feeds)
        {
            if (key.SequenceEqual(feed.Target.Stream.Span))
            {
                return true;
            }
        }

        return false;
    }

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is FeedRules other && ToString() == other.ToString();

    /// <inheritdoc/>
    public override int GetHashCode() => Count;

    /// <summary>The text of the setting.</summary>
    public override string ToString() => string.Join<FeedRule>(' ', _feeds);

    private static (ulong Bytes, ulong Mask) HeadOf(string prefix)
    {
        (ulong bytes, ulong mask) = (0, 0);
        for (int i = Math.Min(prefix.Length, sizeof(ulong)) - 1; i >= 0; i--)
        {
            (bytes, mask) = ((bytes << 8) | prefix[i], (mask << 8) | byte.MaxValue);
        }

        return (bytes, mask);
    }

    /// <summary>A key of less than eight bytes is left to the exact comparison.</summary>
    private bool MatchesHead(ReadOnlySpan<byte> key)
    {
        if (!BinaryPrimitives.TryReadUInt64LittleEndian(key, out ulong first))
        {
            return true;
        }

        foreach ((ulong bytes, ulong mask) in _heads)
        {
            if ((first & mask) == bytes)
            {
                return true;
            }
        }

        return false;
    }

    [InlineArray(byte.MaxValue + 1)]
    private struct Initials
    {
        private bool _first;
    }
}
