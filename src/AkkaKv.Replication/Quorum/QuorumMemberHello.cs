using System.Globalization;
using System.Text;

namespace AkkaKv.Replication;

/// <summary>The quorum member state that a data node reports to a master before PSYNC (<c>REPLCONF capa quorum-member:…</c>).</summary>
/// <param name="Name">The node's name in the list of members: <c>host:port</c>.</param>
/// <param name="Position">The epoch and offset of the node's data.</param>
/// <param name="IsWhole">Whether the node has every write that it ever acknowledged; see <see cref="QuorumMemberState.HasAllConfirmedWrites"/>.</param>
/// <param name="Token">
/// A random id of this connection. If the node may have lost writes, the master readmits it to the quorum by writing this id to the replication stream.
/// </param>
public sealed record QuorumMemberHello(string Name, EpochAndOffset Position, bool IsWhole, string Token)
{
    private const string Prefix = "quorum-member:";

    /// <summary>
    /// Whether the data node holds any key. It is reported only by a node whose data have no quorum epoch. In the handshake it is sent as the value 2 of the
    /// <see cref="IsWhole"/> field, which older versions read as false.
    /// </summary>
    public bool HasKeys { get; init; }

    /// <summary>
    /// The node's <see cref="QuorumMemberState.CompleteUntil"/>, if it may resume after a loss of power. It is sent in the <see cref="IsWhole"/> field, after
    /// the letter t.
    /// </summary>
    public long? CompleteUntil { get; init; }

    /// <summary>The node's <c>maxmemory</c>, if it offers to relieve a smaller master. It is sent as a capability of its own.</summary>
    public long? MaxMemory { get; init; }

    private string State =>
        IsWhole ? "1"
        : CompleteUntil is { } time ? string.Create(CultureInfo.InvariantCulture, $"t{time}")
        : HasKeys && Position.Epoch == 0 ? "2"
        : "0";

    /// <summary>Encodes the quorum member's state as a REPLCONF capability.</summary>
    public string Encode() => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{Position.Epoch}:{Position.Offset}:{State}:{Token}:{Name}");

    /// <summary>Parses a quorum member's state from a REPLCONF capability. Returns null if the capability is of another kind or is malformed.</summary>
    public static QuorumMemberHello? TryRead(ReadOnlySpan<byte> ability)
    {
        if (!ability.StartsWith("quorum-member:"u8))
        {
            return null;
        }

        var words = Encoding.UTF8.GetString(ability[Prefix.Length..]).Split(':', 5);
        return words.Length == 5 && TryNumber(words[0], out var epoch) && TryNumber(words[1], out var offset)
            ? new QuorumMemberHello(words[4], new EpochAndOffset(epoch, offset), words[2] == "1", words[3])
            {
                HasKeys = words[2] == "2",
                CompleteUntil = words[2] is ['t', .. var digits] && TryNumber(digits, out var time) ? time : null,
            }
            : null;
    }

    private static bool TryNumber(string text, out long number) => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
