using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Protocol;

/// <summary>The server's side of a <see cref="MemberProof"/> on one connection to a machine's sentinel or router.</summary>
/// <param name="secret">The cluster's secret.</param>
/// <param name="ownAddresses">The addresses that the caller may have called.</param>
/// <param name="random">Makes the challenges.</param>
public sealed class MemberChallenge(Func<CurrentAndPreviousSecret> secret, string[] ownAddresses, IRandomSource random)
{
    private const int ChallengeDigits = 32;

    private string? _challenge;

    /// <summary>Whether the caller has proved the secret.</summary>
    public bool IsProved { get; private set; }

    /// <summary>Whether the request is CLIENT ROUTED with this word, and any further ones.</summary>
    public static bool IsRouted(in RequestArguments request, ReadOnlySpan<byte> word) => request.Count >= 3
        && Ascii.EqualsIgnoreCase(request[0], "CLIENT"u8) && Ascii.EqualsIgnoreCase(request[1], "ROUTED"u8) && Ascii.EqualsIgnoreCase(request[2], word);

    /// <summary>Answers CLIENT ROUTED CHALLENGE and MEMBER. Returns false for any other request, and after the proof, which is final.</summary>
    public bool TryAnswer(in RequestArguments request, ReplyWriter reply)
    {
        if (IsProved)
        {
            return false;
        }

        if (IsRouted(request, "CHALLENGE"u8))
        {
            reply.Bulk(_challenge = random.NextHex(ChallengeDigits) + MemberProof.ChallengeSuffix);
            return true;
        }

        if (!IsRouted(request, "MEMBER"u8))
        {
            return false;
        }

        IsProved = _challenge is not null && MemberProof.IsValid(request.From(3), secret(), _challenge, ownAddresses);
        _challenge = null;
        if (IsProved)
        {
            reply.Ok();
        }
        else
        {
            reply.Error("WRONGPASS The proof does not match this machine's cluster secret and address"u8);
        }

        return true;
    }
}
