using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Protocol;

/// <summary>
/// How a process shows a data node that it is a member of the cluster, without sending the secret: <c>CLIENT ROUTED CHALLENGE</c>, then
/// <c>CLIENT ROUTED MEMBER</c>. No user, password or certificate can give or take that identity.
/// </summary>
/// <remarks>
/// The ordinary login always follows, for Redis, earlier releases and nodes with another secret. So the proof needs no feature level, and a cluster that has
/// locked its members out recovers by an upgrade. A proof covers the address that was called, so that an outside server cannot pass it on to a node.
/// </remarks>
/// <param name="Secret">The cluster's secret.</param>
/// <param name="Target">The address that is called.</param>
/// <param name="HasPassword">Whether the ordinary login uses a password, and so does not depend on the certificate.</param>
public sealed record MemberProof(CurrentAndPreviousSecret Secret, HostPort Target, bool HasPassword)
{
    /// <summary>Ends the challenges of a node that knows the members' identity. Earlier releases treat a challenge as opaque text.</summary>
    public const string ChallengeSuffix = "-member";

    /// <summary>In a challenge, it comes between the random part and the name of a machine whose cluster has an <see cref="AddressBook"/>.</summary>
    public const char NameSeparator = '@';

    /// <summary>Whether any member will do, because <see cref="Target"/> is an address that an operator has given, and not a member's name.</summary>
    public bool IsForAnyMember { get; init; }

    /// <summary>The request for a challenge.</summary>
    public static string[] ChallengeRequest => ["CLIENT", "ROUTED", "CHALLENGE"];

    /// <summary>Whether the node that has sent this reply to <see cref="ChallengeRequest"/> knows the members' identity.</summary>
    public static bool IsInvitedBy(string challenge) => challenge.EndsWith(ChallengeSuffix, StringComparison.Ordinal);

    /// <summary>Whether a challenge comes from another machine than the one that was called, because that one has moved away from the address.</summary>
    public static bool IsFromAnother(string challenge, string calledHost) =>
        IsInvitedBy(challenge) && challenge[..^ChallengeSuffix.Length].Split(NameSeparator, 2) is [_, var name] && name != calledHost;

    /// <summary>Whether one of the offered proofs was made with an accepted secret, for this challenge and one of the node's own addresses.</summary>
    public static bool IsValid(in RequestArguments offered, CurrentAndPreviousSecret secret, string challenge, string[] ownAddresses)
    {
        var isValid = false;
        foreach (var expected in Compute(secret, challenge, ownAddresses).Select(proof => Encoding.ASCII.GetBytes(proof)))
        {
            for (var i = 0; i < offered.Count; i++)
            {
                isValid |= CryptographicOperations.FixedTimeEquals(offered[i], expected);
            }
        }

        return isValid;
    }

    /// <summary>The request that answers a challenge; null if the server would not understand it.</summary>
    /// <remarks>The wrong machine gets QUIT, so it executes nothing that follows, and the caller sees a broken connection.</remarks>
    /// <param name="challenge">The text of the reply to <see cref="ChallengeRequest"/>.</param>
    /// <param name="reachedAddress">The socket's remote address, because the node may not know the name in <see cref="Target"/>.</param>
    public string[]? Answer(string challenge, string reachedAddress) => !IsInvitedBy(challenge) ? null
        : !IsForAnyMember && IsFromAnother(challenge, Target.Host) ? ["QUIT"]
        : ["CLIENT", "ROUTED", "MEMBER", .. Compute(Secret, challenge, [Target.ToString(), reachedAddress])];

    private static IEnumerable<string> Compute(CurrentAndPreviousSecret secret, string challenge, string[] addresses) =>
        from key in secret.Accepted
        from address in addresses.Distinct()
        select Convert.ToHexStringLower(
            HMACSHA256.HashData(Encoding.UTF8.GetBytes(key), Encoding.UTF8.GetBytes($"akkakv member\n{address.Length}\n{address}\n{challenge}")));
}
