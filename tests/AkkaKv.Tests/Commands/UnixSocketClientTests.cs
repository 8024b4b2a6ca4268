using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests that clients on a Unix socket are listed and looked up in the same way as in redis-server 7.0.15.</summary>
public sealed class UnixSocketClientTests : IDisposable
{
    private const string Address = "/run/akkakv.sock:0";

    private readonly TestNode _node = new(new ServerSettings { DebugCommand = ProtectedFeatureAccess.Local, ProtectedConfigs = ProtectedFeatureAccess.Local });

    public void Dispose() => _node.Dispose();

    [Fact]
    public void CLIENT_LIST_shows_Unix_clients_with_a_flag()
    {
        TestClient client = Connect();
        Assert.Contains(" flags=U ", LineOf(client));
        client.Line("MULTI");
        client.Line("CLIENT NO-EVICT on");
        Assert.Contains(" flags=xU ", LineOf(client));
        client.Line("EXEC");
        Assert.Contains(" flags=Ue ", LineOf(client));
    }

    [Fact]
    public void CLIENT_KILL_accepts_the_address_of_a_Unix_client()
    {
        TestClient client = Connect();
        Assert.Equal("(error) ERR No such client", _node.Line("CLIENT KILL /run/akkakv.sock"));
        Assert.Equal("OK", _node.Line($"CLIENT KILL {Address}"));
        Assert.NotNull(client.CloseReason);
        Connect();
        Connect();
        Assert.Equal("(integer) 2", _node.Line($"CLIENT KILL ADDR {Address}"));
    }

    [Fact]
    public void MONITOR_names_the_socket()
    {
        TestClient monitor = _node.Connect();
        monitor.Line("MONITOR");
        Connect().Line("GET a");
        Assert.Contains("[0 unix:/run/akkakv.sock] \"GET\" \"a\"", Assert.Single(monitor.ReceivedText()));
    }

    [Fact]
    public void Unix_clients_count_as_local_clients()
    {
        TestClient client = Connect();
        Assert.Equal("OK", client.Line("DEBUG SLEEP 0"));
        Assert.Equal("OK", client.Line("CONFIG SET dbfilename other.rdb"));
    }

    private TestClient Connect()
    {
        var client = new TestClient(_node, Address);
        client.Session.IsUnix = true;
        return client;
    }

    private string LineOf(TestClient client) => _node.Do("CLIENT", "LIST", "ID", $"{client.Session.Id}").Text;
}
