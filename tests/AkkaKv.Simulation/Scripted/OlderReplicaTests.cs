using System.Text;
using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A peer with Valkey's handshake follows a master. It confirms the master's offset, whatever it has understood.</summary>
public sealed class OlderReplicaTests(ITestOutputHelper output) : ScriptedTest(output)
{
    [Theory]
    [InlineData("8.0.0", "HSETEX too-new EX 9000 FIELDS 1 field value", "HPEXPIREAT")]
    [InlineData("9.1.0", "XADD too-new IDMP producer message * field value", "XIDMPRECORD")]
    public void It_never_confirms_a_key_that_it_cannot_hold_and_returns_when_the_key_is_gone(string version, string write, string unknownCommand)
    {
        Start(new() { HasQuorum = false, NodesPerShard = 2, DownAfterMs = 30_000 });
        var master = Master;
        var client = Connect(master);
        using var peer = Synchronize(master, version);
        Assert.Contains("+FULLRESYNC", Receive(peer), StringComparison.Ordinal);
        Confirm(peer, master);
        Assert.Equal("OK", Ask(client, "SET", "plain", "value"));
        Assert.Contains("plain", Receive(peer), StringComparison.Ordinal);
        Confirm(peer, master);
        Assert.Equal("2", Ask(client, "WAIT", "2", "500"));

        Ask(client, write.Split(' '));

        Assert.DoesNotContain(unknownCommand, Receive(peer), StringComparison.Ordinal);
        Assert.Null(peer.Receive());
        Confirm(peer, master);
        Assert.Equal("1", Ask(client, "WAIT", "2", "500"));
        AwaitLog(master, "too-new");
        using var refused = Synchronize(master, version);
        Assert.Matches("-NOMASTERLINK .*too-new", Receive(refused));

        Assert.Equal("1", Ask(client, "DEL", "too-new"));

        using var admitted = Synchronize(master, version);
        Assert.Contains("plain", Receive(admitted), StringComparison.Ordinal);
        Confirm(admitted, master);
        Assert.Equal("2", Ask(client, "WAIT", "2", "500"));
    }

    private static void Send(ISessionSocket peer, params string[] command) =>
        peer.Send(Encoding.ASCII.GetBytes($"*{command.Length}\r\n{string.Concat(command.Select(word => $"${word.Length}\r\n{word}\r\n"))}"));

    private ISessionSocket Synchronize(Host master, string version)
    {
        var peer = new SimulatedServer(World, master, Topology.DataPort).Connect();
        Send(peer, "REPLCONF", "listening-port", "7000", "capa", "eof", "capa", "psync2", "version", version);
        Assert.Equal("+OK\r\n", Receive(peer));
        Send(peer, "PSYNC", "?", "-1");
        return peer;
    }

    private void Confirm(ISessionSocket peer, Host master) => Send(peer, "REPLCONF", "ACK", Info(master, "replication", "master_repl_offset"));

    private string Receive(ISessionSocket peer)
    {
        World.Run(1_000);
        return Encoding.Latin1.GetString(peer.Receive() ?? []);
    }
}
