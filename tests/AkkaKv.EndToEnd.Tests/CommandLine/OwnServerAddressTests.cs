using System.Net;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.Cli;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>Where <c>akkakv status</c> and <c>akkakv cli</c> connect if they are given no host.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed class OwnServerAddressTests
{
    [Theory]
    [InlineData("10.0.0.11:6379 10.0.0.11:6380 127.0.0.1:22", "10.0.0.11:6379")]
    [InlineData("[fd00::11]:6379", "[fd00::11]:6379")]
    [InlineData("10.0.0.11:6379 127.0.0.1:6379", null)]
    [InlineData("10.0.0.11:6379 10.0.0.12:6379", null)]
    [InlineData("127.0.0.2:6379", null)]
    [InlineData("0.0.0.0:6379", null)]
    [InlineData("[::]:6379", null)]
    [InlineData("10.0.0.11:6380", null)]
    public void Only_a_single_listener_at_a_real_address_replaces_the_default(string listeners, string? expected) =>
        Assert.Equal(expected, OwnServerAddress.Choose(listeners.Split(' ').Select(text => IPEndPoint.Parse(text)), 6379)?.ToString());

    [Theory]
    [InlineData("-p 7000 ping", false)]
    [InlineData("-h 127.0.0.1 ping", true)]
    [InlineData("redis://127.0.0.1 ping", true)]
    public void The_client_knows_whether_its_host_was_named(string arguments, bool expected) =>
        Assert.Equal(expected, CliOptions.Parse([.. arguments.Split(' ').Select(Encoding.UTF8.GetBytes)]).HasHost);
}
