using System.Text;

namespace AkkaKv.Replication;

/// <summary>
/// Names a replication history: 40 hexadecimal digits. Two nodes that have the same id and the same offset have the same data.
/// </summary>
public readonly record struct ReplicationId
{
    /// <summary>The number of hexadecimal digits in a replication id.</summary>
    public const int Length = 40;

    /// <summary>The number of random bytes that <see cref="FromRandom"/> needs for a replication id.</summary>
    public const int RandomLength = Length / 2;

    private static readonly string NoneText = new('0', Length);

    private readonly string? _text;

    private ReplicationId(string text) => _text = text;

    /// <summary>The replication id of forty zeros, which means no history. INFO shows it for an absent second id.</summary>
    public static ReplicationId None => default;

    public bool IsNone => _text is null;

    /// <summary>Creates a replication id from random bytes.</summary>
    public static ReplicationId FromRandom(ReadOnlySpan<byte> random)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(random.Length, RandomLength);
        return new ReplicationId(Convert.ToHexStringLower(random));
    }

    /// <summary>Parses a replication id in any letter case; returns false if the text is not 40 hexadecimal digits.</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out ReplicationId id)
    {
        id = None;
        if (text.Length != Length)
        {
            return false;
        }

        foreach (var digit in text)
        {
            if (!char.IsAsciiHexDigit((char)digit))
            {
                return false;
            }
        }

        var parsed = Encoding.ASCII.GetString(text).ToLowerInvariant();
        id = parsed == NoneText ? None : new ReplicationId(parsed);
        return true;
    }

    /// <summary>Parses a replication id.</summary>
    /// <exception cref="FormatException">The replication id is not 40 hexadecimal digits.</exception>
    public static ReplicationId Parse(string text) =>
        TryParse(Encoding.UTF8.GetBytes(text), out var id) ? id : throw new FormatException($"'{text}' is not a replication id");

    public override string ToString() => _text ?? NoneText;
}
