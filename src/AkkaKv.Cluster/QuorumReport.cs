using System.Globalization;

namespace AkkaKv.Cluster;

/// <summary>A data node's report of its state as a member of its shard's quorum.</summary>
/// <param name="Name">The node's name in the member list: <c>host:port</c>.</param>
/// <param name="Epoch">The epoch of the most recent master whose writes this data node holds.</param>
/// <param name="IsWhole">Whether the node still has every write that it confirmed.</param>
/// <param name="Members">The names of the quorum's members.</param>
public sealed record QuorumReport(string Name, long Epoch, bool IsWhole, IReadOnlyList<string> Members)
{
    /// <summary>The number of quorum members that make a majority.</summary>
    public int Majority => (Members.Count / 2) + 1;

    /// <summary>The node has not loaded its files yet, so its epoch and offset are meaningless.</summary>
    public bool IsLoading { get; init; }

    /// <summary>The data node has keys, but has not recorded the epoch of the master that wrote them, so it is unknown how recent they are.</summary>
    public bool HasUnmarkedKeys { get; init; }

    /// <summary>Whether the data node is a master that cannot reach a majority of its quorum's members.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>Whether the node has its files, and a loss of power is the only reason why it may lack writes.</summary>
    public bool HasLostPower { get; init; }

    /// <summary>Whether the node has lost power, and lets its shard go on without an operator.</summary>
    public bool MayResume { get; init; }

    /// <summary>The flags of the quorum report in INFO, each written only while it is set. Older versions ignore them.</summary>
    private string Flags => (IsLoading ? "loading=1," : "") + (HasUnmarkedKeys ? "unmarked_keys=1," : "") + (IsCutOff ? "cut_off=1," : "")
        + (HasLostPower ? "lost_power=1," : "") + (MayResume ? "may_resume=1," : "");

    /// <summary>
    /// Parses the INFO field quorum_standing (<c>epoch=…,whole=…,name=…,members=… …</c>). Returns null if it lists no members, which means that the node has no
    /// quorum.
    /// </summary>
    public static QuorumReport? TryRead(ReadOnlySpan<char> text)
    {
        var (name, epoch, isWhole, members) = ("", 0L, false, Array.Empty<string>());
        var (isLoading, hasUnmarkedKeys, isCutOff) = (false, false, false);
        var (hasLostPower, mayResume) = (false, false);
        foreach (var range in text.Split(','))
        {
            var part = text[range];
            isLoading |= part is "loading=1";
            hasUnmarkedKeys |= part is "unmarked_keys=1";
            isCutOff |= part is "cut_off=1";
            hasLostPower |= part is "lost_power=1";
            mayResume |= part is "may_resume=1";
            if (part.StartsWith("name="))
            {
                name = part[5..].ToString();
            }
            else if (part.StartsWith("epoch="))
            {
                _ = long.TryParse(part[6..], NumberStyles.None, CultureInfo.InvariantCulture, out epoch);
            }
            else if (part.StartsWith("whole="))
            {
                isWhole = part[6..] is "1";
            }
            else if (part.StartsWith("members="))
            {
                members = part[8..].ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
            }
        }

        return members.Length == 0
            ? null
            : new QuorumReport(name, epoch, isWhole, members)
            {
                IsLoading = isLoading,
                HasUnmarkedKeys = hasUnmarkedKeys,
                IsCutOff = isCutOff,
                HasLostPower = hasLostPower,
                MayResume = mayResume,
            };
    }

    /// <summary>The value of INFO's field quorum_standing.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"epoch={Epoch},whole={(IsWhole ? 1 : 0)},{Flags}name={Name},members={string.Join(' ', Members)}");

    /// <inheritdoc/>
    public bool Equals(QuorumReport? other) =>
        other is not null && (Name, Epoch, IsWhole, Flags) == (other.Name, other.Epoch, other.IsWhole, other.Flags) && Members.SequenceEqual(other.Members);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Epoch, IsWhole, Members.Count);
}
