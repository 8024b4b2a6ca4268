using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

public sealed class HostAddressMatchingTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("data-1", "10.0.0.1", true)]
    [InlineData("data-1", "10.0.0.2", false)]
    [InlineData("data-1", "data-2", false)]
    public async Task Names_and_addresses_are_the_same_host_when_they_have_an_address_in_common(string a, string b, bool expected) =>
        Assert.Equal(expected, await HostComparison.AreSameHost(a, b, Patience, Resolve));

    [Fact]
    public async Task A_name_that_cannot_be_resolved_for_a_moment_is_asked_for_again()
    {
        var failures = 2;
        var same = await HostComparison.AreSameHost("data-1", "10.0.0.1", Patience, name => failures-- > 0 ? throw NotFound() : Resolve(name));
        Assert.True(same);
        Assert.True(failures < 0);
    }

    [Fact]
    public async Task An_unknown_name_counts_as_another_host() =>
        Assert.False(await HostComparison.AreSameHost("data-1", "nobody", TimeSpan.Zero, Resolve));

    private static Task<IPAddress[]> Resolve(string name) => name switch
    {
        "data-1" => Task.FromResult<IPAddress[]>([IPAddress.Parse("10.1.0.1"), IPAddress.Parse("10.0.0.1")]),
        "data-2" => Task.FromResult<IPAddress[]>([IPAddress.Parse("10.0.0.2")]),
        _ => IPAddress.TryParse(name, out var address) ? Task.FromResult<IPAddress[]>([address]) : throw NotFound(),
    };

    private static SocketException NotFound() => new((int)SocketError.HostNotFound);
}
