using System.Text;
using AkkaKv.Backup.Servers;
using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class ReplicationObserverTests(ITestOutputHelper output) : BackupTestBase(output)
{
    private string _stream = "";

    [Fact]
    public void A_stalled_observer_holds_up_no_replica_no_save_and_no_stop()
    {
        Start(SingleServer with { NodesPerShard = 2 });
        var (master, replica) = (Master, Replicas[0]);
        Kill(replica);
        for (var index = 0; index < 40; index++)
        {
            AwaitReply("200001", master, "SETRANGE", $"key{index}", "200000", "x");
        }

        Observe(master, reads: false);

        Restart(replica);
        Await("the full resynchronisation", () => Ask(replica, "DBSIZE") == "40", timeoutMs: 6_000);

        Assert.Equal(("1", "1"), (Info(master, "replication", "connected_slaves"), Info(master, "replication", "connected_observers")));
        Assert.Equal("OK", Ask(master, "SAVE"));
        Terminate(master);
        Await("the stop", () => master.Process is null, timeoutMs: 8_000);
    }

    [Fact]
    public void An_observer_gets_its_snapshot_without_delay_and_counts_as_no_replica()
    {
        Start(SingleServer);
        Assert.Equal("OK", Ask(Master, "CONFIG", "SET", "repl-diskless-sync-delay", "600", "min-replicas-to-write", "1"));
        Observe(Master, reads: true);
        Await("a ping", () => _stream.Contains("PING", StringComparison.Ordinal));

        Assert.Equal("0", Ask(Master, "WAIT", "1", "100"));
        Assert.StartsWith("NOREPLICAS", Ask(Master, "SET", "a", "1"));
        Assert.Contains("requires connected replicas", Ask(Master, "FAILOVER"));
    }

    [Fact]
    public void A_flush_through_the_router_names_its_client_in_the_log_and_in_the_stream()
    {
        Start(new ClusterOptions());
        AwaitFeatureLevel();
        Observe(Master, reads: true);
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "CLIENT", "SETNAME", "deploy"));
        var who = $"{Ask(client, "CLIENT", "INFO").Split(' ')[1]} user=default name=deploy";
        Assert.DoesNotContain(Router.Address + ":", who);

        foreach (var command in "FLUSHALL|MULTI|SELECT 1|SET a 1|FLUSHDB|SET b 1|EXEC|EVAL redis.call('FLUSHALL') 0|SET last 1".Split('|'))
        {
            Ask(client, command.Split(' '));
        }

        AwaitLog(Master, $"removes 1 key; sent by {who} in a script");
        Await("the stream", () => _stream.Contains("last", StringComparison.Ordinal));
        var words = string.Join(' ', _stream.Split("\r\n").Where(line => line is not ['*' or '$', ..]));
        const string Results = "REPLCONF capa record:.{1,120}";
        Assert.Matches(
            $@"(?s)capa record:.{{11}}{who} (SELECT 0 )?MULTI FLUSHALL {Results} EXEC "
                + $@".*capa record:.{{11}}{who} MULTI SET a 1 FLUSHDB SET b 1 {Results} EXEC "
                + $@".*{who} in a script MULTI REPLCONF capa record:.* FLUSHALL {Results} EXEC", words);
        Assert.All(Replicas, replica => Assert.Equal("0", Info(replica, "stats", "unexpected_error_replies")));
        Assert.DoesNotContain(Master.Disk.Files, file => ReadFile(Master, file.Path).Contains("name=deploy", StringComparison.Ordinal));
        Assert.Equal("1:last", Assert.Single(DataOf(World)).Key);
    }

    private void Observe(SimulatedHost master, bool reads)
    {
        Tool.Start(async (loop, stop) =>
        {
            using var link = await ServerConnection.OpenAsync(loop, AccessTo(master), AccessTo(master).Address, stop);
            link.SilenceMaxMs = PatienceMs;
            await link.RequireAsync(["REPLCONF", "capa", "eof", "capa", "observer"], stop);
            link.Send("PSYNC", "?", "-1");
            while (reads)
            {
                await link.ReceiveAsync(stop);
                _stream += Encoding.Latin1.GetString(link.Input);
                link.Consume(link.Input.Count);
                link.Send("REPLCONF", "ACK", "1000000");
            }

            await loop.DelayAsync(PatienceMs, stop);
        });
        AwaitReply("connected_observers:1", master, "INFO", "replication");
    }
}
