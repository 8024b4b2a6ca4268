using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Catalog;

/// <summary>Gives a node's <see cref="ConfiguredPasswords"/> precedence over those that other nodes send as commands.</summary>
/// <remarks>
/// Settings made through a router are passed from node to node as long as any node is running, so a rolling restart with a new password would bring the old
/// password back. Each forwarded password is therefore preceded by a label that holds the fingerprint of the sender's configured password. A node with a
/// different configured password keeps its own. A password that an operator sets directly has no label. The label is an ACL DELUSER of an impossible user name,
/// which Redis ignores.
/// </remarks>
internal sealed class PasswordLabels(IServerControl server, ConfiguredPasswords configuredPasswords)
{
    private const string LabelWord = "configured-password";
    private const int NoticeLevel = 2;

    private readonly HashSet<string> _logged = new(StringComparer.Ordinal);
    private (string Subject, string Mark)? _label;

    private ConfiguredPasswords Passwords => configuredPasswords;

    /// <summary>
    /// Returns the requests that forward a change to another node. A password change is preceded by a request that carries the fingerprint of this node's
    /// configured password, unless no configured passwords have been recorded.
    /// </summary>
    public byte[][][] Label(string? subject, byte[][] request) => subject is null || Passwords.MarkOf(subject) is not { } mark
        ? [request]
        : [[[.. "ACL"u8], [.. "DELUSER"u8], AclByteStringConverter.Bytes($"{LabelWord} {subject} {mark}")], request];

    /// <summary>
    /// Parses and stores the fingerprint of another node's configured password. That node sends the fingerprint as the user name of an ACL DELUSER, just before
    /// it forwards a password change.
    /// </summary>
    public void Read(ClientSession by, ReadOnlySpan<byte> name)
    {
        if (by.IsOtherNode)
        {
            _label = AclByteStringConverter.Of(name).Split(' ') is [LabelWord, var subject, var mark] ? (subject, mark) : null;
        }
    }

    /// <summary>
    /// Whether this node ignores a password sent by another node and keeps its own configured password. Also clears the fingerprint of the sender's configured
    /// password, which arrived just before and is used for this decision.
    /// </summary>
    public bool KeepsPassword(ClientSession by, string? subject)
    {
        if (subject is null || !by.IsOtherNode)
        {
            return false;
        }

        string own = Passwords.MarkOf(subject) ?? "";
        bool differs = _label is { } label && label.Subject == subject && own.Length > 0 && label.Mark != own;
        _label = null;
        if (differs && _logged.Add(subject))
        {
            server.Log(NoticeLevel, $"Ignoring the password for {subject} sent by another node, because the two nodes are configured with different "
                + $"passwords. Unless a password change is under way, configure the same one on both");
        }

        return differs || own == ConfiguredPasswords.FileMark;
    }
}
