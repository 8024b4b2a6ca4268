using System.Globalization;
using System.Text;

namespace AkkaKv.Definitions.Parameters;

/// <summary>The key prefixes and databases that no eviction policy may evict: the value of <c>maxmemory-protected</c>. Instances never change.</summary>
/// <remarks>The text is a list of rules, as in <c>prefix queue: db 1</c>. A prefix holds in every database.</remarks>
public sealed class EvictionProtection
{
    /// <summary>The greatest number of rules. Each new key is compared with all prefixes.</summary>
    public const int RulesMax = 128;

    private const int PrefixLengthMax = 256;
    private const int DatabaseMax = 16383;

    private readonly byte[][] _prefixes;
    private readonly int[] _databases;

    private EvictionProtection(IEnumerable<string> prefixes, IEnumerable<int> databases)
    {
        Prefixes = [.. prefixes.Distinct().Order(StringComparer.Ordinal)];
        _prefixes = [.. Prefixes.Select(Encoding.ASCII.GetBytes)];
        _databases = [.. databases.Distinct().Order()];
    }

    /// <summary>Protects nothing.</summary>
    public static EvictionProtection None { get; } = new([], []);

    /// <summary>The protected prefixes, sorted.</summary>
    public IReadOnlyList<string> Prefixes { get; }

    /// <summary>The numbers of the protected databases, sorted.</summary>
    public IReadOnlyList<int> Databases => _databases;

    /// <summary>The number of rules.</summary>
    public int Count => _prefixes.Length + _databases.Length;

    /// <summary>Whether any prefix is protected.</summary>
    public bool HasPrefixes => _prefixes.Length > 0;

    /// <summary>The rules as the arguments of EVICTION PROTECT.</summary>
    public IEnumerable<string> Words => Prefixes.SelectMany(IEnumerable<string> (prefix) => ["prefix", prefix])
        .Concat(_databases.SelectMany(IEnumerable<string> (database) => ["db", database.ToString(CultureInfo.InvariantCulture)]));

    /// <summary>Reads the text of the setting. Returns what is wrong with it, or null.</summary>
    public static string? Parse(string text, out EvictionProtection rules) => Parse(text.Split(' ', StringSplitOptions.RemoveEmptyEntries), out rules);

    /// <summary>Reads rules of two words each. Returns what is wrong with them, or null.</summary>
    public static string? Parse(IEnumerable<string> words, out EvictionProtection rules)
    {
        rules = None;
        (List<string> prefixes, List<int> databases) = ([], []);
        foreach (string[] rule in words.Chunk(2))
        {
            switch (rule[0].ToLowerInvariant(), rule)
            {
                case ("prefix", [_, { Length: > 0 and <= PrefixLengthMax } prefix]) when !prefix.AsSpan().ContainsAnyExceptInRange('!', '~'):
                    prefixes.Add(prefix);
                    break;
                case ("prefix", [_, _]):
                    return $"a prefix has 1 to {PrefixLengthMax} printable ASCII characters, without spaces";
                case ("db", [_, var text]) when int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) && number <= DatabaseMax:
                    databases.Add(number);
                    break;
                case ("db", [_, _]):
                    return $"a database is a number from 0 to {DatabaseMax}";
                default:
                    return "expected rules such as 'prefix queue:' and 'db 1'";
            }
        }

        var parsed = new EvictionProtection(prefixes, databases);
        if (parsed.Count > RulesMax)
        {
            return $"at most {RulesMax} prefixes and databases can be protected";
        }

        rules = parsed;
        return null;
    }

    /// <summary>Whether a key is protected, by its database or by its name.</summary>
    public bool Covers(int database, ReadOnlySpan<byte> key) => CoversDatabase(database) || CoversName(key);

    /// <summary>Whether a whole database is protected.</summary>
    public bool CoversDatabase(int database) => _databases.Length > 0 && _databases.AsSpan().Contains(database);

    /// <summary>Whether a key begins with a protected prefix.</summary>
    public bool CoversName(ReadOnlySpan<byte> key)
    {
        foreach (byte[] prefix in _prefixes)
        {
            if (key.StartsWith(prefix))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>These rules without the given ones.</summary>
    public EvictionProtection Without(EvictionProtection others) => new(Prefixes.Except(others.Prefixes), _databases.Except(others._databases));

    /// <inheritdoc/>
    public override bool Equals(object? obj) =>
        ReferenceEquals(this, obj) || (obj is EvictionProtection other && Prefixes.SequenceEqual(other.Prefixes) && _databases.SequenceEqual(other._databases));

    /// <inheritdoc/>
    public override int GetHashCode() => Count;

    /// <summary>The text of the setting.</summary>
    public override string ToString() => string.Join(' ', Words);
}
