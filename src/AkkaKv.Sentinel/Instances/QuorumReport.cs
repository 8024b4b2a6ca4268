using System.Globalization;

namespace AkkaKv.Sentinel;

/// <summary>What a data node says about itself as a member of its shard's quorum.</summary>
/// <param name="Name">How the members are declared: <c>host:port</c>.</param>
/// <param name="Epoch">The epoch of the last master of which it has something.</param>
/// <param name="IsWhole">Whether it has everything that it ever confirmed.</param>
/// <param name="Members">Who counts.</param>
public sealed record QuorumReport(string Name, long Epoch, bool IsWhole, IReadOnlyList<string> Members)
{
    /// <summary>How many members must be heard.</summary>
    public int Majority => (Members.Count / 2) + 1;

    /// <summary>It has not loaded its files yet, so its epoch and offset say nothing.</summary>
    public bool IsLoading { get; init; }

    /// <summary>It holds keys, but no mark that says how old they are.</summary>
    public bool HasUnmarkedKeys { get; init; }

    /// <summary>It is a master that does not hear from a majority of the members.</summary>
    public bool IsCutOff { get; init; }

    /// <summary>The parts that appear only while they hold. Older versions skip them.</summary>
    private string Flags => (IsLoading ? "loading=1," : "") + (HasUnmarkedKeys ? "unmarked_keys=1," : "") + (IsCutOff ? "cut_off=1," : "");

    /// <summary>Reads INFO's field quorum_standing, <c>epoch=…,whole=…,name=…,members=… …</c>; null: there is no quorum.</summary>
    public static QuorumReport? TryRead(ReadOnlySpan<char> text)
    {
        var (name, epoch, isWhole, members) = ("", 0L, false, Array.Empty<string>());
        var (isLoading, hasUnmarkedKeys, isCutOff) = (false, false, false);
        foreach (var range in text.Split(','))
        {
            var part = text[range];
            isLoading |= part is "loading=1";
            hasUnmarkedKeys |= part is "unmarked_keys=1";
            isCutOff |= part is "cut_off=1";
            if (part.StartsWith("name="))
                name = part[5..].ToString();
            else if (part.StartsWith("epoch="))
                _ = long.TryParse(part[6..], NumberStyles.None, CultureInfo.InvariantCulture, out epoch);
            else if (part.StartsWith("whole="))
                isWhole = part[6..] is "1";
            else if (part.StartsWith("members="))
                members = part[8..].ToString().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        }

        return members.Length == 0 ? null : new QuorumReport(name, epoch, isWhole, members) { IsLoading = isLoading, HasUnmarkedKeys = hasUnmarkedKeys, IsCutOff = isCutOff };
    }

    /// <summary>The field.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"epoch={Epoch},whole={(IsWhole ? 1 : 0)},{Flags}name={Name},members={string.Join(' ', Members)}");

    /// <inheritdoc/>
    public bool Equals(QuorumReport? other) =>
        other is not null && (Name, Epoch, IsWhole, Flags) == (other.Name, other.Epoch, other.IsWhole, other.Flags) && Members.SequenceEqual(other.Members);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Name, Epoch, IsWhole, Members.Count);
}
