using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

public sealed class DnsFallbackCacheTests
{
    private static readonly IPAddress[] First = [IPAddress.Parse("127.0.0.2")];
    private static readonly IPAddress[] Second = [IPAddress.Parse("127.0.0.3")];
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private Task<IPAddress[]> _answer = Task.FromResult(First);

    [Fact]
    public async Task A_prefetched_address_serves_while_the_name_server_is_silent()
    {
        var addresses = await PrefetchAsync(TimeSpan.FromMilliseconds(1));
        _answer = new TaskCompletionSource<IPAddress[]>().Task;
        Assert.Equal(First, await FindAsync(addresses));
    }

    [Fact]
    public async Task A_fresh_answer_replaces_the_known_address()
    {
        var addresses = await PrefetchAsync(Patience);
        _answer = Task.FromResult(Second);
        Assert.Equal(Second, await FindAsync(addresses));
        FailWith(SocketError.TryAgain);
        Assert.Equal(Second, await FindAsync(addresses));
    }

    [Fact]
    public async Task A_name_that_was_removed_loses_its_address()
    {
        var addresses = await PrefetchAsync(Patience);
        FailWith(SocketError.HostNotFound);
        await Assert.ThrowsAsync<ConnectException>(() => FindAsync(addresses));
        FailWith(SocketError.TryAgain);
        await Assert.ThrowsAsync<ConnectException>(() => FindAsync(addresses));
    }

    [Fact]
    public async Task An_address_is_kept_after_a_refusal_and_dropped_when_its_host_is_gone()
    {
        var addresses = await PrefetchAsync(Patience);
        FailWith(SocketError.TryAgain);
        addresses.OnConnectFailed("replica", SocketError.ConnectionRefused);
        Assert.Equal(First, await FindAsync(addresses));
        addresses.OnConnectFailed("replica", SocketError.TimedOut);
        await Assert.ThrowsAsync<ConnectException>(() => FindAsync(addresses));
    }

    private static Task<IPAddress[]> FindAsync(DnsFallbackCache addresses) => addresses.FindAsync("replica", CancellationToken.None).WaitAsync(Patience);

    private void FailWith(SocketError error) => _answer = Task.FromException<IPAddress[]>(new SocketException((int)error));

    private async Task<DnsFallbackCache> PrefetchAsync(TimeSpan patience)
    {
        var addresses = new DnsFallbackCache(new CachingDnsResolver(_ => _answer, new FrozenTimeProvider()), patience);
        await addresses.PrefetchAsync(["replica"]);
        return addresses;
    }

    /// <summary>A clock that never advances, so that no DNS lookup is cached for being slow when the test machine is busy.</summary>
    private sealed class FrozenTimeProvider : TimeProvider
    {
        public override long GetTimestamp() => 1;
    }
}
