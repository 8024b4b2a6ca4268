using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>
/// Keeps the last DNS answer for each name, for use while the name server is silent or failing (as in RFC 8767). A fresh answer always takes precedence.
/// </summary>
/// <param name="lookups">Resolves host names through the name server.</param>
/// <param name="patience">How long to wait for a fresh DNS answer before using the cached one.</param>
internal sealed class DnsFallbackCache(CachingDnsResolver lookups, TimeSpan patience)
{
    /// <summary>
    /// The most host names that are cached, limited because clients can name hosts, as in MIGRATE. Beyond the limit all names are dropped, and those in use are
    /// resolved again.
    /// </summary>
    private const int CountMax = 10_000;

    private readonly ConcurrentDictionary<string, IPAddress[]> _known = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The address cache that the whole process shares.</summary>
    public static DnsFallbackCache Shared { get; } = new(
        new CachingDnsResolver(SystemDnsResolver.AskAsync, TimeProvider.System), TimeSpan.FromMilliseconds(200));

    /// <inheritdoc cref="CachingDnsResolver.FindAsync"/>
    public async Task<IPAddress[]> FindAsync(string host, CancellationToken cancel)
    {
        if (IPAddress.TryParse(host, out var literal))
        {
            return [literal];
        }

        if (!_known.TryGetValue(host, out var known))
        {
            return await ResolveAndCacheAsync(host, cancel).ConfigureAwait(false);
        }

        try
        {
            // The DNS lookup keeps running after this wait times out, so that a slow name server's answer still updates the cached addresses.
            return await ResolveAndCacheAsync(host, CancellationToken.None).WaitAsync(patience, CancellationToken.None).ConfigureAwait(false);
        }
        catch (Exception e) when (e is TimeoutException || (e is ConnectException failure && !IsNameNotFound(failure)))
        {
            return known;
        }
    }

    /// <summary>Looks hosts up one at a time, and stops at the first one for which the name server fails.</summary>
    public async Task PrefetchAsync(IEnumerable<string> hosts)
    {
        foreach (var host in hosts)
        {
            try
            {
                await ResolveAndCacheAsync(host, CancellationToken.None).ConfigureAwait(false);
            }
            catch (ConnectException e)
            {
                if (!IsNameNotFound(e))
                {
                    return;
                }
            }
        }
    }

    /// <summary>
    /// Records that connecting to a host failed. A refused connection shows that the host still exists; after any other failure its cached address may soon
    /// belong to another machine.
    /// </summary>
    public void OnConnectFailed(string host, SocketError error)
    {
        lookups.Forget(host);
        if (error != SocketError.ConnectionRefused)
        {
            _known.TryRemove(host, out _);
        }
    }

    /// <summary>Whether the name server has answered that the name has no address.</summary>
    private static bool IsNameNotFound(ConnectException e) => e.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData;

    private async Task<IPAddress[]> ResolveAndCacheAsync(string host, CancellationToken cancel)
    {
        try
        {
            var addresses = await lookups.FindAsync(host, cancel).ConfigureAwait(false);
            if (_known.Count >= CountMax)
            {
                _known.Clear();
            }

            return _known[host] = addresses;
        }
        catch (ConnectException e) when (IsNameNotFound(e))
        {
            _known.TryRemove(host, out _);
            throw;
        }
    }
}
