using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;

namespace AkkaKv.EndToEnd.Tests.BadInput;

/// <summary>Clients that disconnect, or stop reading, while the node has replies or list elements for them.</summary>
public sealed class HungUpClientTests(HungUpClientTests.TlsNodeFixture nodes) : IClassFixture<HungUpClientTests.TlsNodeFixture>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public Task A_blocked_client_that_disconnects_consumes_no_element(bool withTls) => HangUpAsync(nodes, withTls);

    /// <summary>Uses the portable socket code of macOS and Windows, on any system.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_blocked_client_that_disconnects_consumes_no_element_with_portable_sockets(bool withTls)
    {
        var portable = new TlsNodeFixture { Environment = new Dictionary<string, string> { ["DOTNET_AKKAKV_PORTABLE_SOCKETS"] = "1" } };
        await portable.InitializeAsync();
        try
        {
            await HangUpAsync(portable, withTls);
        }
        finally
        {
            await portable.DisposeAsync();
        }
    }

    [Fact]
    public async Task Requests_pipelined_after_a_blocking_command_run_after_it_on_every_system()
    {
        using DataNode node = await DataNode.StartAsync(new Dictionary<string, string> { ["DOTNET_AKKAKV_PORTABLE_SOCKETS"] = "1" });
        using RespConnection client = await node.ConnectAsync();
        await client.SendAsync("BLPOP", "list", "0");
        await Eventually.TrueAsync("it waits", async () => await RespConnection.InfoAsync(node.Port, "clients", "blocked_clients") == "1");
        string value = new('x', 300_000);
        await client.SendAsync("SET", "large", value);
        await client.SendAsync("STRLEN", "large");
        await node.CallAsync("RPUSH", "list", "element");
        Assert.Equal("element", (await client.ReceiveAsync())[1].Text);
        Assert.Equal("OK", (await client.ReceiveAsync()).Text);
        Assert.Equal(value.Length, (await client.ReceiveAsync()).Integer);
    }

    private static async Task HangUpAsync(TlsNodeFixture nodes, bool withTls)
    {
        for (var round = 0; round < 20; round++)
        {
            using (RespConnection client = await nodes.ConnectAsync(withTls))
            {
                await client.CallAsync("PING");
                await client.SendAsync("BLPOP", "hung-up:list", "0");

                // In every second round, wait until the client is blocked. In the other rounds the disconnect arrives together with the request.
                if (round % 2 == 0)
                {
                    await AwaitClientsAsync(nodes, "blocked_clients:1");
                }
            }

            await AwaitClientsAsync(nodes, "connected_clients:1");
            Assert.Equal(1, (await nodes.CallAsync("RPUSH", "hung-up:list", "element")).Integer);
            Assert.Equal("element", (await nodes.CallAsync("LPOP", "hung-up:list")).Text);
        }
    }

    [Fact]
    public async Task A_client_that_half_closes_still_gets_its_replies()
    {
        using RespConnection client = await nodes.ConnectAsync(withTls: false);
        await client.SendRawAsync("SET hung-up:half 1\r\nGET hung-up:half\r\n");
        client.CloseSending();
        Assert.Equal("OK", (await client.ReceiveAsync()).Text);
        Assert.Equal("1", (await client.ReceiveAsync()).Text);
        await Assert.ThrowsAsync<EndOfStreamException>(client.ReceiveAsync);
    }

    [Fact]
    public async Task A_client_that_half_closes_gets_a_reply_that_exceeds_the_socket_buffers()
    {
        const int Length = 16 * 1024 * 1024;
        await nodes.CallAsync("SET", "hung-up:long", new string('x', Length));
        using RespConnection client = await nodes.ConnectAsync(withTls: false);
        await client.SendAsync("GETDEL", "hung-up:long");
        client.CloseSending();
        Assert.Equal(Length, (await client.ReceiveAsync()).Text.Length);
        await Assert.ThrowsAsync<EndOfStreamException>(client.ReceiveAsync);
    }

    [Fact]
    public async Task CLIENT_KILL_does_not_wait_until_everything_is_read()
    {
        await nodes.CallAsync("SET", "hung-up:large", new string('x', 32 * 1024 * 1024));
        using RespConnection client = await nodes.ConnectAsync(withTls: false);
        long id = (await client.CallAsync("CLIENT", "ID")).Integer;
        await client.SendAsync("GET", "hung-up:large");
        await Eventually.TrueAsync("output is waiting", async () => (await ListAsync(id)).Contains("cmd=get", StringComparison.Ordinal));
        Assert.Equal(1, (await nodes.CallAsync("CLIENT", "KILL", "ID", $"{id}")).Integer);
        await Eventually.TrueAsync("the client is gone", async () => !(await ListAsync(id)).Contains($"id={id} ", StringComparison.Ordinal));
        await Assert.ThrowsAnyAsync<IOException>(client.ReceiveAsync);
    }

    [Fact]
    public async Task A_large_value_may_follow_AUTH_at_once()
    {
        using DataNode node = await DataNode.StartAsync();
        await node.CallAsync("CONFIG", "SET", "requirepass", "secret");
        string value = new('x', 100_000);
        using RespConnection client = await node.ConnectAsync();
        await client.SendRawAsync($"AUTH secret\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n${value.Length}\r\n{value}\r\nSTRLEN a\r\n");
        Assert.Equal("OK", (await client.ReceiveAsync()).Text);
        Assert.Equal("OK", (await client.ReceiveAsync()).Text);
        Assert.Equal(value.Length, (await client.ReceiveAsync()).Integer);

        using RespConnection stranger = await node.ConnectAsync();
        await stranger.SendRawAsync($"AUTH wrong\r\n*3\r\n$3\r\nSET\r\n$1\r\na\r\n${value.Length}\r\n{value}\r\n");
        Assert.StartsWith("WRONGPASS", (await stranger.ReceiveAsync()).Text);
        Assert.Equal("ERR Protocol error: unauthenticated bulk length", (await stranger.ReceiveAsync()).Text);
    }

    private static Task AwaitClientsAsync(TlsNodeFixture nodes, string field) => Eventually.TrueAsync(
        field, async () => (await nodes.CallAsync("INFO", "clients")).Text.Contains(field + "\r\n", StringComparison.Ordinal));

    private async Task<string> ListAsync(long id) => (await nodes.CallAsync("CLIENT", "LIST", "ID", $"{id}")).Text;

    /// <summary>A node with a port for TLS.</summary>
    public sealed class TlsNodeFixture : IAsyncLifetime
    {
        private readonly TestCertificateAuthority _authority = new();
        private readonly int _tlsPort = FreePorts.Block(1);
        private DataNode? _node;

        /// <summary>Extra environment variables for the node's process.</summary>
        public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

        /// <summary>The node's process id.</summary>
        public int ProcessId => Node.Process.Id;

        private DataNode Node => _node ?? throw new InvalidOperationException("not started");

        /// <inheritdoc/>
        public async Task InitializeAsync() => _node = await DataNode.StartAsync(Environment, _authority.Settings(_tlsPort));

        /// <inheritdoc/>
        public Task DisposeAsync()
        {
            _node?.Dispose();
            _authority.Dispose();
            return Task.CompletedTask;
        }

        /// <summary>Connects to the node's TLS port or to its plaintext port.</summary>
        public Task<RespConnection> ConnectAsync(bool withTls) =>
            withTls ? RespConnection.OpenAsync(_tlsPort, _authority.Client(_authority.Node)) : Node.ConnectAsync();

        /// <summary>Sends one request on a new connection.</summary>
        public Task<Protocol.RespValue> CallAsync(params string[] request) => Node.CallAsync(request);
    }
}
