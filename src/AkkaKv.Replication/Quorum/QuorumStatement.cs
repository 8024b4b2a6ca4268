using System.Globalization;
using System.Text;

namespace AkkaKv.Replication;

/// <summary>What a data node says about itself before it asks a master for the stream (<c>REPLCONF capa quorum-member:…</c>).</summary>
/// <param name="Name">How the shard's members are declared: <c>host:port</c>.</param>
/// <param name="Position">How much it has.</param>
/// <param name="IsWhole">See <see cref="QuorumStanding.IsWhole"/>.</param>
/// <param name="Token">By this it is readmitted, if it must be.</param>
public sealed record QuorumStatement(string Name, DataPosition Position, bool IsWhole, string Token)
{
    private const string Prefix = "quorum-member:";

    /// <summary>Whether the node holds any key. It is told only by a node without a mark, as a 2 in the place of <see cref="IsWhole"/>, which older versions read as "not whole".</summary>
    public bool HasKeys { get; init; }

    private int State => IsWhole ? 1 : HasKeys && Position.Epoch == 0 ? 2 : 0;

    /// <summary>The ability as it is told.</summary>
    public string Encode() => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Position.Epoch}:{Position.Offset}:{State}:{Token}:{Name}");

    /// <summary>Reads an ability; null: it is another one.</summary>
    public static QuorumStatement? TryRead(ReadOnlySpan<byte> ability)
    {
        if (!ability.StartsWith("quorum-member:"u8))
            return null;
        var words = Encoding.UTF8.GetString(ability[Prefix.Length..]).Split(':', 5);
        return words.Length == 5 && TryNumber(words[0], out var epoch) && TryNumber(words[1], out var offset)
            ? new QuorumStatement(words[4], new DataPosition(epoch, offset), words[2] == "1", words[3]) { HasKeys = words[2] == "2" }
            : null;
    }

    private static bool TryNumber(string text, out long number) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
