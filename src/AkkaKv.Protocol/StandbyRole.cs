using System.Globalization;

namespace AkkaKv.Protocol;

/// <summary>The part that a cluster has in a pair of a primary and its standby.</summary>
/// <remarks>
/// <code>
/// the primary:  Primary g -------------------------------&gt; Demoted g+1 ----------------------------&gt; Standby g+1
/// the standby:  Standby g --&gt; Asked g --&gt; Switching g ---------------------&gt; Primary g+1
/// called off:   the standby: Switching g --&gt; Reverting g --&gt; Standby g; in between, the primary: Demoted g+1 --&gt; Primary g
/// by force:     any that refuses writes --&gt; Promoting g --&gt; Primary g+2
/// </code>
/// </remarks>
public enum StandbyRoleKind
{
    /// <summary>The cluster is in no pair.</summary>
    None,

    /// <summary>The cluster takes writes, and its peer may follow it.</summary>
    Primary,

    /// <summary>The cluster has stopped taking writes, and does not follow its peer yet.</summary>
    Demoted,

    /// <summary>The cluster follows its peer.</summary>
    Standby,

    /// <summary>An operator has asked this standby for a switch, and can still take that back.</summary>
    Asked,

    /// <summary>The standby has begun a switch, so its peer may be demoted.</summary>
    Switching,

    /// <summary>An operator has asked this standby to become a primary without its peer.</summary>
    Promoting,

    /// <summary>The standby has called its switch off for good, and makes its peer the primary again.</summary>
    Reverting,
}

/// <summary>A cluster's role, which is an entry of its catalog.</summary>
/// <param name="Kind">What the cluster does.</param>
/// <param name="Generation">Grows whenever the pair gets another primary. A standby follows only a primary of its own generation.</param>
/// <param name="Peer">The id of the other cluster.</param>
public sealed record StandbyRole(StandbyRoleKind Kind, long Generation, string Peer)
{
    /// <summary>The catalog's entry.</summary>
    public static readonly CatalogKey Key = new(CatalogKind.StandbyRole, "");

    /// <summary>The role of a cluster that was never in a pair.</summary>
    public static StandbyRole None { get; } = new(StandbyRoleKind.None, 0, "");

    /// <summary>
    /// A Unix time in milliseconds. While a switch or a promotion is asked for: the time of that request. After a promotion: the time up to which the cluster
    /// has its peer's writes, or 0 if that is not known. A primary that a switch demotes or reinstates gets the time of that switch's request, so that a late
    /// change of its role cannot take effect in another switch.
    /// </summary>
    public long TimeMs { get; init; }

    /// <summary>After a switch: the position in this cluster's streams at which both clusters had the same data. Otherwise empty.</summary>
    public string Start { get; init; } = "";

    /// <summary>The user as which this cluster logs in at its peer, whose follower must leave that user alone. Empty for the default user.</summary>
    public string Login { get; init; } = "";

    /// <summary>Whether the cluster refuses the writes of clients.</summary>
    public bool IsReadOnly => Kind > StandbyRoleKind.Primary;

    /// <summary>The kind, as INFO and the status show it.</summary>
    public string Name => Kind.ToString().ToLowerInvariant();

    /// <summary>Reads the form of <see cref="ToString"/>; null if the text is no role.</summary>
    public static StandbyRole? Parse(string? text) =>
        text?.Split('/', 6) is [var name, var number, var peer, var time, var start, .. var login]
        && Enum.TryParse(name, ignoreCase: true, out StandbyRoleKind kind) && Enum.IsDefined(kind)
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out long generation) && generation < int.MaxValue
        && long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out long pointMs)
            ? new StandbyRole(kind, generation, peer) { TimeMs = pointMs, Start = start, Login = Uri.UnescapeDataString(string.Concat(login)) }
            : null;

    /// <summary>The form in the catalog and in STANDBY.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Name}/{Generation}/{Peer}/{TimeMs}/{Start}")
        + (Login.Length > 0 ? $"/{Uri.EscapeDataString(Login)}" : "");
}
