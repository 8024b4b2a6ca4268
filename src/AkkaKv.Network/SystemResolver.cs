using System.Net;
using System.Net.Sockets;
using AkkaKv.Platform;

namespace AkkaKv.Network;

/// <summary>The system's resolver.</summary>
internal static class SystemResolver
{
    /// <summary>
    /// Asks on a thread of its own. On Linux .NET's asynchronous lookup blocks a thread of the pool, so a silent name server would stall timers and actors.
    /// </summary>
    public static Task<IPAddress[]> AskAsync(string host)
    {
        if (IPAddress.TryParse(host, out _))
        {
            return Dns.GetHostAddressesAsync(host);
        }

        var answer = new TaskCompletionSource<IPAddress[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        SystemWorkers.Instance.RunLong("name lookup", () =>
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
