using System.Diagnostics;
using System.Net.Sockets;

namespace AkkaKv.Proof.Soak.Links;

/// <summary>A TCP connection through a fault-injecting proxy. Bytes are forwarded in each direction whenever the injected network faults allow it.</summary>
internal sealed class ProxiedConnection(NetworkLinkFaults rules, Socket near, Socket far, int sourcePort, string target)
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(5);

    private readonly long _openedAt = Stopwatch.GetTimestamp();
    private volatile bool _isBroken;
    private volatile string? _source;

    /// <summary>The name of the process that opened the proxied connection, looked up on first use.</summary>
    private string Source => _source ??= rules.Owner(sourcePort, _openedAt);

    /// <summary>Whether the connection runs between the two named processes, in either direction.</summary>
    public bool IsBetween(string one, string other) => (target == other && Source == one) || (target == one && Source == other);

    /// <summary>Forwards bytes until both sides have closed or the connection is broken.</summary>
    public async Task RunAsync()
    {
        rules.Add(this);
        try
        {
            await Task.WhenAll(CarryAsync(near, far, isOutward: true), CarryAsync(far, near, isOutward: false));
        }
        finally
        {
            rules.Remove(this);
            near.Dispose();
            far.Dispose();
        }
    }

    /// <summary>Closes both sides of the proxied connection with a TCP reset, like a firewall that has forgotten the connection.</summary>
    public void Break()
    {
        _isBroken = true;
        Reset(near);
        Reset(far);
    }

    private async Task CarryAsync(Socket from, Socket to, bool isOutward)
    {
        byte[] buffer = new byte[16 * 1024];
        try
        {
            while (true)
            {
                int count = await from.ReceiveAsync(buffer);
                await PassAsync(isOutward);
                if (count == 0)
                {
                    to.Shutdown(SocketShutdown.Send);
                    return;
                }
                for (int sent = 0; sent < count;)
                {
                    sent += await to.SendAsync(buffer.AsMemory(sent, count - sent));
                }
            }
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // One of the two processes died, or the connection broke. Reset the other end only once the injected network faults let traffic through, since it
            // could not notice earlier.
            await PassAsync(isOutward);
            Break();
        }
    }

    /// <summary>Waits until the link's faults allow traffic in the given direction.</summary>
    private async Task PassAsync(bool isOutward)
    {
        if (_isBroken || !rules.HasAnyFault)
        {
            return;
        }

        int delay = State(isOutward).DelayMs;
        if (delay > 0)
        {
            await Task.Delay(delay);
        }

        while (rules.HasAnyFault && State(isOutward).IsHeld && !_isBroken)
        {
            await Task.Delay(LookAgain);
        }
    }

    private LinkFaultState State(bool isOutward)
    {
        LinkFaultState ofAll = isOutward ? rules[NetworkLinkFaults.Anybody, target] : rules[target, NetworkLinkFaults.Anybody];
        return ofAll.IsHeld ? ofAll : isOutward ? rules[Source, target] : rules[target, Source];
    }

    private static void Reset(Socket socket)
    {
        try
        {
            socket.LingerState = new LingerOption(true, 0);
            socket.Close();
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // Ignore the error: the socket is already closed, so there is nothing to reset.
        }
    }
}
