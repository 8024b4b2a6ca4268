using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Definitions.Access;

/// <summary>How a router shows a data node that it knows the cluster's secret, without sending it.</summary>
public static class RouterChallengeResponse
{
    /// <summary>Computes a router's answer to a data node's challenge from the cluster's secret, as hexadecimal digits.</summary>
    public static string Of(string secret, string challenge) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"akkakv router\n{challenge}")));

    /// <summary>Whether a router's answer to a challenge was computed with the cluster's current or previous secret.</summary>
    public static bool IsValid(ReadOnlySpan<byte> proof, CurrentAndPreviousSecret secret, string challenge)
    {
        var isValid = false;
        foreach (var accepted in secret.Accepted)
        {
            isValid |= CryptographicOperations.FixedTimeEquals(proof, Encoding.ASCII.GetBytes(Of(accepted, challenge)));
        }

        return isValid;
    }
}
