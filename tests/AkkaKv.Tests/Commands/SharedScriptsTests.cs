using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Scripts that clients have loaded survive a failover.</summary>
public sealed class SharedScriptsTests : IDisposable
{
    private const string Digest = "e0e1f9fabfc9d4800c877a703b823ac0578ff8db";

    private const string Mark = "REPLCONF capa eval-script 7f923f79fe76194c868d7e1d0820de36700eb649";

    private readonly TestNode _node = new();
    private readonly TestClient _routed;

    public SharedScriptsTests()
    {
        _routed = _node.Connect();
        _routed.Line("CLIENT ROUTED 1099511627776");
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Each_script_is_sent_to_replicas_once_and_again_when_one_attaches()
    {
        _routed.DoMany("SCRIPT", "LOAD", "return 1");
        _routed.DoMany("EVAL", "return 2", "0");
        Assert.Equal(["SCRIPT LOAD return 1", "SCRIPT LOAD return 2", Mark], _node.Replication.TakePropagated());

        _routed.DoMany("SCRIPT", "LOAD", "return 1");
        Assert.Equal("(integer) 1", _node.Line($"EVALSHA {Digest} 0"));
        Assert.Empty(_node.Replication.TakePropagated());

        _node.Engine.Events.ReplicaAttached();
        Assert.Equal(["SCRIPT LOAD return 1", "SCRIPT LOAD return 2", Mark], _node.Replication.TakePropagated());
        _routed.Line("SCRIPT FLUSH");
        Assert.Equal(["SCRIPT FLUSH"], _node.Replication.TakePropagated());
    }

    [Fact]
    public void Scripts_of_a_directly_connected_client_are_not_replicated()
    {
        _node.Client.DoMany("SCRIPT", "LOAD", "return 1");
        _node.Client.Line($"EVALSHA {Digest} 0");
        Assert.Empty(_node.Replication.TakePropagated());

        // A script loaded by a directly connected client is replicated as soon as a client calls it through a router.
        _routed.Line($"EVALSHA {Digest} 0");
        Assert.Equal(["SCRIPT LOAD return 1"], _node.Replication.TakePropagated());
    }

    [Fact]
    public void A_promoted_replica_has_the_scripts_and_sends_them_to_its_replicas()
    {
        _node.Replication.IsReplica = true;
        TestClient master = _node.Connect();
        master.Session.Kind = SessionKind.Master;
        master.DoMany("SCRIPT", "LOAD", "return 1");
        Assert.Equal("(integer) 1", _node.Line($"EVALSHA {Digest} 0"));

        _node.Replication.IsReplica = false;
        _node.Engine.Events.ReplicaAttached();
        Assert.Equal(["SCRIPT LOAD return 1"], _node.Replication.TakePropagated());
    }

    [Fact]
    public void A_program_that_makes_a_new_script_for_each_call_does_not_fill_the_stream()
    {
        for (var i = 0; i < 1_500; i++)
        {
            _routed.DoMany("EVAL", $"return {i}", "0");
        }

        Assert.Equal(1_000, _node.Replication.TakePropagated().Count(command => command.StartsWith("SCRIPT", StringComparison.Ordinal)));

        // Only 1,000 scripts from EVAL are replicated. A script over that limit is still replicated when a client loads it with SCRIPT LOAD.
        _routed.DoMany("SCRIPT", "LOAD", "return 1499");
        Assert.Single(_node.Replication.TakePropagated());
    }

    [Fact]
    public void During_a_handover_SCRIPT_LOAD_waits_for_the_next_master()
    {
        _node.Engine.Pause.IsForFailover = true;
        Assert.Empty(_routed.DoMany("SCRIPT", "LOAD", "return 1"));
        Assert.Empty(_node.Replication.TakePropagated());
    }
}
