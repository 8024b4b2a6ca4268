using AkkaKv.Engine.Sessions;
using AkkaKv.Keyspace;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Keyspace;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>Tests that when the operating system refuses to provide more memory, clients get an error and nothing else is affected.</summary>
public sealed class AllocationFailureTests : IDisposable
{
    private const string NoMemory = "(error) OOM the system gives no more memory, the command was not executed";

    private readonly LimitedMemorySource _memory = new();
    private readonly TestNode _node;

    public AllocationFailureTests()
    {
        _node = new TestNode(store: new KeyValueStore(16, 1, guarded: true, _memory));
        _node.Line("SET small 1");
    }

    public void Dispose()
    {
        _node.Dispose();
        Assert.Equal(0, _memory.Taken);
    }

    [Theory]
    [InlineData("SETRANGE small 10000000 x")]
    [InlineData("SETRANGE new 10000000 x")]
    [InlineData("SETBIT small 80000000 1")]
    [InlineData("APPEND large {2000000}")]
    [InlineData("SET new {900000}")]
    [InlineData("SET new {5000000}")]
    [InlineData("MSET new {5000000} other {5000000}")]
    [InlineData("COPY large new")]
    [InlineData("GETSET small {900000}")]
    [InlineData("RPUSH new {900000}")]
    [InlineData("HSET new f {900000}")]
    [InlineData("SADD new {900000}")]
    [InlineData("ZADD new 1 {900000}")]
    public void A_command_that_gets_no_memory_is_refused_and_changes_nothing(string line)
    {
        _node.Ask("SET", "large", new string('x', 3_000_000));
        _memory.Limit = _memory.Taken + 100_000;
        _ = _node.Propagated;
        string[] request = [.. line.Split(' ').Select(word => word.StartsWith('{') ? new string('y', int.Parse(word.Trim('{', '}'))) : word)];
        Assert.Equal(NoMemory, _node.Ask(request));
        Assert.Empty(_node.Propagated);
        Assert.Equal("\"1\"", _node.Line("GET small"));
        Assert.Equal("(integer) 3000000", _node.Line("STRLEN large"));
        Assert.Equal("(integer) 2", _node.Line("DBSIZE"));
        Assert.Equal("OK", _node.Line("SET small 2"));
        _memory.Limit = long.MaxValue;
        Assert.DoesNotContain("OOM", _node.Ask(request));
    }

    [Fact]
    public void Once_the_memory_reserve_is_used_commands_that_allocate_are_refused_until_it_is_restored()
    {
        _memory.Limit = _memory.Taken;
        int stored = 0;
        while (_node.Ask("SET", $"key:{stored}", new string('v', 1000)) == "OK")
        {
            stored++;
        }

        // This number of successful writes shows that they filled the current memory chunk and then used part of the emergency memory reserve. The reserve kept
        // the last write from failing halfway.
        Assert.InRange(stored, 1500, 2500);
        Assert.Equal(NoMemory, _node.Line("SET a 1"));
        Assert.Equal("\"1\"", _node.Line("GET small"));
        Assert.Equal("(integer) 1", _node.Line("DEL key:0"));
        Assert.Equal(NoMemory, _node.Line("SET a 1"));
        Assert.Equal("OK", _node.Line("FLUSHALL"));
        Assert.Equal("OK", _node.Line("SET a 1"));
    }

    [Fact]
    public void In_a_transaction_only_the_command_that_gets_no_memory_fails()
    {
        _memory.Limit = _memory.Taken + 100_000;
        _node.Line("MULTI");
        _node.Line("SET a 1");
        _node.Line("SETRANGE b 10000000 x");
        _node.Line("INCR small");
        Assert.Equal($"[OK, {NoMemory}, (integer) 2]", _node.Line("EXEC"));
    }

    [Theory]
    [InlineData("SET new {5000000}", 0)]
    [InlineData("RPUSH new {900000}", 0)]
    [InlineData("MSET small 5 new {900000}", 1)]
    [InlineData("RPUSH new a b {900000}", 1)]
    [InlineData("HSET new f 1 g {900000}", 1)]
    public void A_command_that_fails_halfway_is_not_propagated_and_replicas_resynchronise(string line, int divergences)
    {
        _memory.Limit = _memory.Taken + 100_000;
        _ = _node.Propagated;
        Assert.Equal(NoMemory, _node.Ask([.. line.Split(' ').Select(word => word.StartsWith('{') ? new string('y', int.Parse(word.Trim('{', '}'))) : word)]));
        Assert.Equal(divergences, _node.Replication.Divergences);
        Assert.Empty(_node.Propagated);
    }

    [Fact]
    public void A_replica_that_runs_out_of_memory_for_a_command_of_its_master_resynchronises()
    {
        TestClient master = _node.Connect();
        master.Session.Kind = SessionKind.Master;
        _memory.Limit = _memory.Taken + 100_000;
        master.DoMany("SET", "new", new string('y', 5_000_000));
        Assert.NotEqual(0, _node.Replication.Divergences);
    }
}
