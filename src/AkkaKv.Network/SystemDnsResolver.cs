using System.Net;
using System.Net.Sockets;
using AkkaKv.Platform;

namespace AkkaKv.Network;

/// <summary>Resolves host names through the operating system.</summary>
internal static class SystemDnsResolver
{
    /// <summary>
    /// Resolves a host name on a dedicated thread. On Linux .NET's asynchronous lookup blocks a pool thread, so a silent name server would stall timers and
    /// actors.
    /// </summary>
    public static Task<IPAddress[]> AskAsync(string host)
    {
        if (IPAddress.TryParse(host, out _))
        {
            return Dns.GetHostAddressesAsync(host);
        }

        var answer = new TaskCompletionSource<IPAddress[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        SystemBackgroundWorkRunner.Instance.RunLong("name lookup", () =>
        {
            try
            {
                answer.SetResult(Dns.GetHostAddresses(host));
            }
            catch (Exception e) when (e is SocketException or ArgumentException or OutOfMemoryException)
            {
                answer.SetException(e);
            }
        });
        return answer.Task;
    }
}
