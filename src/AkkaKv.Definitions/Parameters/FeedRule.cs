using System.Globalization;
using System.Text;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Definitions.Parameters;

/// <summary>One change feed: which changes become entries of which stream. Instances never change.</summary>
public sealed class FeedRule
{
    /// <summary>The greatest length of a stream, unless the rule names another.</summary>
    public const long DefaultMaxLength = 1_000_000;

    /// <summary>The largest value that an entry can have, in bytes.</summary>
    public const int ValueBytesLimit = 1024 * 1024;

    /// <summary>The most prefixes of a feed, and the most events that it can name.</summary>
    private const int ListLengthMax = 32;

    private const int WordLengthMax = 256;
    private const int DatabaseMax = 16383;

    private readonly byte[][] _prefixes;
    private readonly byte[][] _events;

    private FeedRule(string stream, IEnumerable<string> prefixes, IEnumerable<string> events, int database, long maxLength, int valueBytesMax)
    {
        (Stream, ValueBytesMax) = (stream, valueBytesMax);
        Prefixes = [.. prefixes.Distinct().Order(StringComparer.Ordinal)];
        Events = [.. events.Distinct().Order(StringComparer.Ordinal)];
        Target = new FeedTarget { Stream = ByteString.CopyFromUtf8(stream), Database = database, MaxLength = maxLength };
        _prefixes = [.. Prefixes.Select(Encoding.ASCII.GetBytes)];
        _events = [.. Events.Select(Encoding.ASCII.GetBytes)];
    }

    /// <summary>The stream's key, which is also the feed's name.</summary>
    public string Stream { get; }

    /// <summary>The stream. Its database is also that of the keys.</summary>
    public FeedTarget Target { get; }

    /// <summary>The prefixes of the keys, sorted; none for all keys.</summary>
    public IReadOnlyList<string> Prefixes { get; }

    /// <summary>The names of the events, sorted; none for all events.</summary>
    public IReadOnlyList<string> Events { get; }

    /// <summary>The size of the largest value that an entry has; 0 if entries have no values.</summary>
    public int ValueBytesMax { get; }

    /// <summary>Reads a stream's name and the options of FEED ADD. Returns what is wrong with them, or null.</summary>
    public static string? Parse(IReadOnlyList<string> words, out FeedRule? rule)
    {
        rule = null;
        if (words is not [var stream, ..] || !IsWord(stream) || stream.StartsWith(FeedRules.InternalPrefix, StringComparison.Ordinal))
        {
            return $"a feed's stream has 1 to {WordLengthMax} printable ASCII characters, without spaces, and does not begin with {FeedRules.InternalPrefix}";
        }

        (List<string> prefixes, List<string> events, long database, long maxLength, long valueBytes) = ([], [], 0, DefaultMaxLength, 0);
        foreach (string[] option in words.Skip(1).Chunk(2))
        {
            string? wrong = (option[0].ToLowerInvariant(), option) switch
            {
                ("prefix", [_, var prefix]) => AddPrefix(prefix, prefixes),
                ("events", [_, var names]) => AddEvents(names, events),
                ("db", [_, var text]) => ReadNumber(text, "a database", 0, DatabaseMax, out database),
                ("maxlen", [_, var text]) => ReadNumber(text, "the greatest length", 1, long.MaxValue, out maxLength),
                ("values", [_, var text]) => ReadNumber(text, "the size of values", 0, ValueBytesLimit, out valueBytes),
                _ => "expected options such as 'prefix user:', 'db 1', 'events set,expired', 'maxlen 1000' and 'values 4096'",
            };
            if (wrong is not null)
            {
                return wrong;
            }
        }

        rule = new FeedRule(stream, prefixes, events, (int)database, maxLength, (int)valueBytes);
        return null;
    }

    /// <summary>Whether a key is in the feed's database, and has one of its prefixes.</summary>
    public bool Covers(int database, ReadOnlySpan<byte> key)
    {
        if (database != Target.Database)
        {
            return false;
        }

        foreach (byte[] prefix in _prefixes)
        {
            if (key.StartsWith(prefix))
            {
                return true;
            }
        }

        return _prefixes.Length == 0;
    }

    /// <summary>Whether the feed has the events of this name.</summary>
    public bool Wants(ReadOnlySpan<byte> name)
    {
        foreach (byte[] wanted in _events)
        {
            if (name.SequenceEqual(wanted))
            {
                return true;
            }
        }

        return _events.Length == 0;
    }

    /// <summary>The rule as a part of the setting, without the options that have their defaults.</summary>
    public override string ToString() => $"stream {Stream}{string.Concat(Prefixes.Select(prefix => $" prefix {prefix}"))}"
        + (Target.Database > 0 ? $" db {Target.Database}" : "")
        + (Events.Count > 0 ? $" events {string.Join(',', Events)}" : "")
        + (Target.MaxLength != DefaultMaxLength ? $" maxlen {Target.MaxLength}" : "")
        + (ValueBytesMax > 0 ? $" values {ValueBytesMax}" : "");

    private static bool IsWord(string text) => text.Length is > 0 and <= WordLengthMax && !text.AsSpan().ContainsAnyExceptInRange('!', '~');

    private static string? AddPrefix(string prefix, List<string> prefixes)
    {
        prefixes.Add(prefix);
        return !IsWord(prefix) ? $"a prefix has 1 to {WordLengthMax} printable ASCII characters, without spaces"
            : prefixes.Count > ListLengthMax ? $"a feed has at most {ListLengthMax} prefixes"
            : null;
    }

    private static string? AddEvents(string names, List<string> events)
    {
        events.AddRange(names.ToLowerInvariant().Split(',', ListLengthMax + 1));
        return events.Count <= ListLengthMax && events.TrueForAll(IsWord)
            ? FeedEventNames.FindProblem(events)
            : $"events are up to {ListLengthMax} names with commas, as in set,del,expired";
    }

    private static string? ReadNumber(string text, string subject, long min, long max, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number >= min && number <= max
            ? null
            : $"{subject} is a number from {min} to {max}";
}
