using System.Text;
using AkkaKv.EndToEnd.Tests.Differential.Sessions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Sessions;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests a replica that connects with Valkey's handshake. Such a replica acknowledges the master's offset even for commands that it did not understand.
/// </summary>
/// <remarks>
/// <para>It must neither get nor confirm a command that it lacks, and may reconnect when the key is deleted.</para>
/// </remarks>
public sealed class OlderReplicaTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Theory]
    [InlineData("8.0.0", "HSETEX too-new EX 9000 FIELDS 1 field value", "HPEXPIREAT")]
    [InlineData("9.1.0", "XADD too-new IDMP producer message * field value", "XIDMPRECORD")]
    public void An_older_replica_never_confirms_a_key_that_it_cannot_hold_and_returns_when_the_key_is_gone(string version, string write, string unknownCommand)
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

    [Fact]
    public void A_release_without_search_follows_only_while_there_is_no_index()
    {
        string[] earlier = ["capa", "stream-state", "capa", "module-types"];
        Start(new() { HasQuorum = false, NodesPerShard = 2, DownAfterMs = 30_000 });
        var master = Master;
        using var peer = Synchronize(master, "9.0.0", earlier);
        Assert.Contains("+FULLRESYNC", Receive(peer), StringComparison.Ordinal);
        Confirm(peer, master);
        Assert.Equal("OK", Ask(master, "JSON.SET", "plain", "$", "1"));
        Assert.Contains("plain", Receive(peer), StringComparison.Ordinal);

        Assert.Equal("OK", Ask(master, "FT.CREATE", "too-new", "SCHEMA", "f", "TAG"));

        Assert.DoesNotContain("FT.CREATE", Receive(peer), StringComparison.Ordinal);
        Assert.Null(peer.Receive());
        using var refused = Synchronize(master, "9.0.0", earlier);
        Assert.Matches("-NOMASTERLINK .*too-new", Receive(refused));

        // The master refuses a replica that runs an older version even if that replica is fully caught up. This can happen when the replica has started from
        // data files written by the current release.
        var offset = long.Parse(Info(master, "replication", "master_repl_offset")) + 1;
        using var level = Synchronize(master, "9.0.0", earlier, Info(master, "replication", "master_replid"), offset);
        Assert.Matches("-NOMASTERLINK .*too-new", Receive(level));

        Assert.Equal("OK", Ask(master, "FT.DROPINDEX", "too-new"));

        using var admitted = Synchronize(master, "9.0.0", earlier);
        Assert.Contains("plain", Receive(admitted), StringComparison.Ordinal);
    }

    private static void Send(ISessionSocket peer, params string[] command) =>
        peer.Send(Encoding.ASCII.GetBytes($"*{command.Length}\r\n{string.Concat(command.Select(word => $"${word.Length}\r\n{word}\r\n"))}"));

    private ISessionSocket Synchronize(SimulatedHost master, string version, string[]? abilities = null, string history = "?", long offset = -1)
    {
        var peer = new SimulatedServer(World, master, SimulatedClusterTopology.DataPort).Connect();
        Send(peer, ["REPLCONF", "listening-port", "7000", "capa", "eof", "capa", "psync2", "version", version, .. abilities ?? []]);
        Assert.Equal("+OK\r\n", Receive(peer));
        Send(peer, "PSYNC", history, $"{offset}");
        return peer;
    }

    private void Confirm(ISessionSocket peer, SimulatedHost master) => Send(peer, "REPLCONF", "ACK", Info(master, "replication", "master_repl_offset"));

    private string Receive(ISessionSocket peer)
    {
        World.Run(1_000);
        return Encoding.Latin1.GetString(peer.Receive() ?? []);
    }
}
