using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>
/// Resolves host names. An unresponsive name server takes seconds, and the caller often gives up earlier. The lookup then continues, is shared by all callers
/// for that name, and its result is cached briefly for a retry.
/// </summary>
/// <param name="resolve">Resolves a host name through the operating system.</param>
/// <param name="time">The clock that times lookups and cached results.</param>
internal sealed class CachingDnsResolver(Func<string, Task<IPAddress[]>> resolve, TimeProvider time)
{
    /// <summary>The longest wait for a lookup: the system asks each name server for five seconds, and then once more.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <summary>Only lookups that took at least this long are cached. Faster ones are repeated, because addresses change.</summary>
    private static readonly TimeSpan SlowThreshold = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, HostNameLookup> _lookups = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>All addresses of a host, in the order in which to try them. An address literal is returned as it is.</summary>
    /// <exception cref="ConnectException">The name has no addresses, or the lookup has timed out.</exception>
    public async Task<IPAddress[]> FindAsync(string host, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        try
        {
            var addresses = await Begin(host).WaitAsync(Timeout, time, cancel).ConfigureAwait(false);
            return addresses.Length > 0 ? addresses : throw new SocketException((int)SocketError.HostNotFound);
        }
        catch (TimeoutException)
        {
            throw new ConnectException(SocketError.TimedOut, $"No name server has resolved '{host}' within {Timeout.TotalSeconds:0} s");
        }
        catch (OperationCanceledException)
        {
            throw new ConnectException(SocketError.TimedOut, $"No name server has resolved '{host}' in time");
        }
        catch (SocketException e)
        {
            throw new ConnectException(e.SocketErrorCode, $"The address of '{host}' is not known: {e.Message}");
        }
        catch (ArgumentException e)
        {
            throw new ConnectException(SocketError.HostNotFound, $"'{host}' is not a valid host name: {e.Message}");
        }
    }

    /// <summary>Drops a host's cached result, after none of its addresses could be reached.</summary>
    public void Forget(string host)
    {
        lock (_lock)
        {
            if (_lookups.TryGetValue(host, out var lookup) && lookup.Result.IsCompleted)
            {
                _lookups.Remove(host);
            }
        }
    }

    private Task<IPAddress[]> Begin(string host)
    {
        lock (_lock)
        {
            var now = time.GetTimestamp();
            foreach (var (name, lookup) in _lookups)
            {
                if (lookup.Result.IsCompleted && !lookup.IsCached(time, now))
                {
                    _lookups.Remove(name);
                }
            }

            if (!_lookups.TryGetValue(host, out var known))
            {
                _lookups[host] = known = new HostNameLookup(Run(host), now);
            }

            return known.Result;
        }
    }

    private async Task<IPAddress[]> Run(string host)
    {
        // Start the DNS lookup on another thread, outside the caller's lock, because even starting it may block.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            return await resolve(host).ConfigureAwait(false);
        }
        finally
        {
            lock (_lock)
            {
                if (_lookups.TryGetValue(host, out var lookup))
                {
                    lookup.EndedAt = time.GetTimestamp();
                }
            }
        }
    }

    private sealed class HostNameLookup(Task<IPAddress[]> result, long startedAt)
    {
        public Task<IPAddress[]> Result => result;

        public long EndedAt { get; set; }

        public bool IsCached(TimeProvider time, long now) =>
            result.IsCompletedSuccessfully && time.GetElapsedTime(startedAt, EndedAt) >= SlowThreshold && time.GetElapsedTime(EndedAt, now) < CacheDuration;
    }
}
