using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;

namespace AkkaKv.Commands.Sessions;

/// <summary>How a router shows a data node that it knows the cluster's secret, without sending it.</summary>
public static class RouterProof
{
    /// <summary>The answer to a challenge, as hexadecimal digits.</summary>
    public static string Of(string secret, string challenge) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"akkakv router\n{challenge}")));

    /// <summary>Whether an answer was made with the current or the previous secret.</summary>
    public static bool IsValid(ReadOnlySpan<byte> proof, SecretPair secret, string challenge)
    {
        var isValid = false;
        foreach (var accepted in secret.Accepted)
        {
            isValid |= CryptographicOperations.FixedTimeEquals(proof, Encoding.ASCII.GetBytes(Of(accepted, challenge)));
        }

        return isValid;
    }
}
