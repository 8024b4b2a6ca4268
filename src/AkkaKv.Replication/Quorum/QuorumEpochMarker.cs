using System.Buffers;
using System.Buffers.Text;
using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Replication;

/// <summary>
/// A record in the replication stream with which a master announces its epoch and the quorum's members, and asserts that its history up to here has every write
/// that the shard ever acknowledged. It is encoded as a capability that other servers ignore (<c>REPLCONF capa quorum:…</c>), so real Redis replicas may be
/// attached.
/// </summary>
/// <param name="Epoch">The epoch of the master's lease, which orders the masters of the shard.</param>
/// <param name="Members">The data nodes that are members of the quorum, each as <c>host:port</c>.</param>
/// <param name="Readmitted">
/// The <see cref="QuorumMemberState.Token"/> of a quorum member that may have lost writes and is now being readmitted; empty if there is none. That member
/// counts towards a majority again once it has received this record in the replication stream.
/// </param>
public sealed record QuorumEpochMarker(long Epoch, IReadOnlyList<string> Members, string Readmitted = "")
{
    private static ReadOnlySpan<byte> Prefix => "quorum:"u8;

    /// <summary>Encodes this announcement of the master's epoch as a command for the replication stream.</summary>
    public byte[] Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        RequestWriter.Write(
            output, ["REPLCONF", "capa", string.Create(CultureInfo.InvariantCulture, $"quorum:{Epoch}:{Readmitted}:{string.Join(',', Members)}")]);
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Reads a master's epoch announcement from a command of the replication stream; null if the command is something else.</summary>
    public static QuorumEpochMarker? TryRead(in RequestArguments command) =>
        command.Count == 3 && Ascii.EqualsIgnoreCase(command[0], "REPLCONF"u8) && Ascii.EqualsIgnoreCase(command[1], "capa"u8) ? TryRead(command[2]) : null;

    /// <summary>Parses a master's epoch announcement from a REPLCONF capability; null if the capability is something else.</summary>
    public static QuorumEpochMarker? TryRead(ReadOnlySpan<byte> ability)
    {
        if (!ability.StartsWith(Prefix))
        {
            return null;
        }

        ability = ability[Prefix.Length..];
        if (!Utf8Parser.TryParse(ability, out long epoch, out var used) || used == ability.Length || ability[used] != ':')
        {
            return null;
        }

        ability = ability[(used + 1)..];
        var end = ability.IndexOf((byte)':');
        if (end < 0)
        {
            return null;
        }

        var members = Encoding.UTF8.GetString(ability[(end + 1)..]);
        return new QuorumEpochMarker(epoch, members.Length == 0 ? [] : members.Split(','), Encoding.UTF8.GetString(ability[..end]));
    }
}
