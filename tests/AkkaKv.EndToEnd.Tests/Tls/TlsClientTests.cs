using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.EndToEnd.Tests.Clients;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>Client libraries over TLS.</summary>
public sealed class TlsClientTests(TlsNode node) : IClassFixture<TlsNode>
{
    [Fact]
    public async Task StackExchange_Redis_works_over_TLS()
    {
        var options = new ConfigurationOptions
        {
            EndPoints = { { "127.0.0.1", node.Port } },
            Ssl = true,
            SslHost = "localhost",
            SslProtocols = SslProtocols.Tls12,
            ConnectTimeout = 10_000,
            SyncTimeout = 10_000,
        };
        using var certificate = X509Certificate2.CreateFromPemFile(node.Authority.Node.CertFile, node.Authority.Node.KeyFile);
        options.CertificateSelection += (_, _, _, _, _) => certificate;
        options.CertificateValidation += (_, _, _, _) => true;
        using var connection = await ConnectionMultiplexer.ConnectAsync(options);
        var database = connection.GetDatabase();
        var writes = Enumerable.Range(0, 1000).Select(index => database.StringSetAsync($"tls:se:{index}", $"{index}")).ToArray();
        Assert.All(await Task.WhenAll(writes), Assert.True);
        Assert.Equal("999", (string?)await database.StringGetAsync("tls:se:999"));
        var heard = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        await connection.GetSubscriber().SubscribeAsync(RedisChannel.Literal("tls:se"), (_, message) => heard.TrySetResult(message!));
        await node.CallAsync("PUBLISH", "tls:se", "hello");
        Assert.Equal("hello", await heard.Task.WaitAsync(TimeSpan.FromSeconds(20)));
    }

    [RequiresNodeJsFact]
    public Task Ioredis_works_over_TLS() =>
        NodeJsScripts.RunAsync("ioredis-tls.mjs", node.Port, node.Authority.CaFile, node.Authority.Node.CertFile, node.Authority.Node.KeyFile);
}
