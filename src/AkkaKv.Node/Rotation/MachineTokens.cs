using AkkaKv.Cluster.Machines;
using AkkaKv.Network.Tls;

namespace AkkaKv.Node.Rotation;

/// <summary>The tokens that a machine accepts, and the rules by which it goes from one <see cref="TokenPhase"/> to the next.</summary>
/// <param name="Phase">How far the machine's last rotation has come.</param>
/// <param name="Newest">During a rotation the new token; otherwise the only one.</param>
/// <param name="Former">The token that is being replaced; null outside a rotation.</param>
public sealed record MachineTokens(TokenPhase Phase, JoinToken Newest, JoinToken? Former)
{
    /// <summary>The token of the machine's own certificate and proofs, and of its file <c>join-token</c>.</summary>
    public JoinToken InUse => Phase == TokenPhase.Trusting ? Former! : Newest;

    /// <summary>The token whose authority issues the certificate for applications.</summary>
    public JoinToken ForApplications => Phase is TokenPhase.Trusting or TokenPhase.Using ? Former! : Newest;

    /// <summary>All accepted tokens, the oldest first.</summary>
    public JoinToken[] Accepted => Former is null ? [Newest] : [Former, Newest];

    /// <summary>Reads the tokens from a record. Before the first rotation only the directory has one.</summary>
    public static MachineTokens Of(SecretRecord record, SecretDirectory directory) =>
        new(record.Phase, JoinToken.Parse(record.Token) ?? directory.ReadToken(), JoinToken.Parse(record.FormerToken));

    /// <summary>The tokens after a change; null if the machine has made it already, or must not make it.</summary>
    /// <remarks>
    /// A token that is only trusted may be replaced by another, because the one machine that knew it may be lost. A token in use cannot, since the change
    /// then names the wrong former token. So of two commands at once, only one gets past the first machine.
    /// </remarks>
    public MachineTokens? After(TokenChange change)
    {
        if (JoinToken.Parse(change.Token) is not { } token)
        {
            return null;
        }

        var isKnown = token.Fingerprint == Newest.Fingerprint;
        return (Phase, change.Phase) switch
        {
            (_, TokenPhase.Trusting) when !isKnown && token.IsFromRotation && !IsInUse(change.Token) && IsInUse(change.FormerToken) =>
                new(TokenPhase.Trusting, token, InUse),
            (TokenPhase.Trusting, TokenPhase.Using) or (TokenPhase.Using, TokenPhase.Serving) when isKnown => this with { Phase = change.Phase },
            (TokenPhase.Using or TokenPhase.Serving, TokenPhase.Finished) when isKnown => new(TokenPhase.Finished, token, null),
            _ => null,
        };
    }

    /// <summary>Puts these tokens into a record, in place of the earlier ones. <see cref="SecretDirectory.Commit"/> then writes their files.</summary>
    public void Replace(MachineTokens before, SecretRecord record)
    {
        (record.Phase, record.Token, record.FormerToken, record.HasUnwrittenToken) = (Phase, Newest.Text, Former?.Text ?? "", true);
        if (before.InUse.Text != InUse.Text)
        {
            record.RetiredFingerprints.Add(before.InUse.Fingerprint);
        }
    }

    /// <summary>Compares fingerprints, so that the time of the comparison reveals nothing of the token.</summary>
    private bool IsInUse(string token) => JoinToken.Parse(token)?.Fingerprint == InUse.Fingerprint;
}
