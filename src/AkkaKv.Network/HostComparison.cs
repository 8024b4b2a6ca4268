using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>Compares host names and addresses.</summary>
public static class HostComparison
{
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether two names or addresses lead to the same host: they have an address in common.</summary>
    /// <param name="a">The first host name or address.</param>
    /// <param name="b">The second host name or address.</param>
    /// <param name="patience">
    /// How long to keep retrying a host name that does not resolve before returning false. Name servers can fail briefly, especially while containers start.
    /// </param>
    public static Task<bool> AreSameHost(string a, string b, TimeSpan patience) =>
        AreSameHost(a, b, patience, SystemDnsResolver.AskAsync);

    /// <inheritdoc cref="AreSameHost(string, string, TimeSpan)"/>
    internal static async Task<bool> AreSameHost(string a, string b, TimeSpan patience, Func<string, Task<IPAddress[]>> resolve)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                var addresses = await resolve(a).ConfigureAwait(false);
                return addresses.Intersect(await resolve(b).ConfigureAwait(false)).Any();
            }
            catch (ArgumentException)
            {
                // The host can never be resolved (for example, its name is too long, or it is 0.0.0.0), so do not retry.
                return false;
            }
            catch (SocketException)
            {
                if (Stopwatch.GetElapsedTime(started) >= patience)
                {
                    return false;
                }

                await Task.Delay(TryAgainAfter).ConfigureAwait(false);
            }
        }
    }
}
