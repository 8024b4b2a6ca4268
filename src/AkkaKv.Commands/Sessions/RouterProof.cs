using System.Security.Cryptography;
using System.Text;

namespace AkkaKv.Commands.Sessions;

/// <summary>How a router shows a data node that it knows the cluster's secret, without sending it.</summary>
public static class RouterProof
{
    /// <summary>The answer to a challenge, as hexadecimal digits.</summary>
    public static string Of(string secret, string challenge) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes($"akkakv router\n{challenge}")));
}
