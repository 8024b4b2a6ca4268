using AkkaKv.Engine;
using AkkaKv.Engine.Host;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>WAITAOF, BGREWRITEAOF, and the errors that clients get when the append-only file cannot be written.</summary>
public sealed class AofCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("WAITAOF 1 0", "(error) ERR wrong number of arguments for 'waitaof' command")]
    [InlineData("WAITAOF x 0 0", "(error) ERR value is not an integer or out of range")]
    [InlineData("WAITAOF 2 0 0", "(error) ERR value is out of range, value must between 0 and 1")]
    [InlineData("WAITAOF -1 0 0", "(error) ERR value is out of range, value must between 0 and 1")]
    [InlineData("WAITAOF 0 -1 0", "(error) ERR value is out of range, must be positive")]
    [InlineData("WAITAOF 0 0 x", "(error) ERR timeout is not an integer or out of range")]
    [InlineData("WAITAOF 0 0 -1", "(error) ERR timeout is negative")]
    [InlineData("WAITAOF 1 0 0", "(error) ERR WAITAOF cannot be used when numlocal is set but appendonly is disabled.")]
    public void WAITAOF_errors_are_those_of_Redis(string request, string expected) => Assert.Equal(expected, _node.Line(request));

    [Fact]
    public void WAITAOF_is_not_for_replicas()
    {
        _node.Replication.IsReplica = true;
        Assert.Equal(
            "(error) ERR WAITAOF cannot be used with replica instances. Please also note that writes to replicas are just local and are not propagated.",
            _node.Line("WAITAOF 0 0 0"));
    }

    [Fact]
    public void WAITAOF_waits_for_the_local_fsync()
    {
        _node.Server.Aof = new AofStatusInfo { IsEnabled = true, IsComplete = true, EndOffset = 100, FsyncedOffset = 100 };
        Assert.Equal("[(integer) 1, (integer) 0]", _node.Line("WAITAOF 1 0 0"));
        _node.Server.Aof = _node.Server.Aof with { EndOffset = 150 };
        Assert.Empty(_node.Client.DoMany("WAITAOF", "1", "0", "0"));
        Assert.Equal((ExecutionResult.Blocked, 1), (_node.Client.LastResult, _node.Server.FsyncsAwaited));
        _node.Server.Aof = _node.Server.Aof with { EndOffset = 200, FsyncedOffset = 149 };
        _node.Engine.Events.FsyncProgressed(_node.NowMs);
        Assert.Empty(_node.Client.Received());
        _node.Server.Aof = _node.Server.Aof with { FsyncedOffset = 150 };
        _node.Engine.Events.FsyncProgressed(_node.NowMs);
        Assert.Equal(["[(integer) 1, (integer) 0]"], _node.Client.ReceivedText());
        Assert.False(_node.Engine.Events.AwaitsFsync);
    }

    [Fact]
    public void WAITAOF_waits_for_replica_fsyncs_and_returns_the_current_counts_on_timeout()
    {
        _node.Line("SET key value");
        Assert.Empty(_node.Client.DoMany("WAITAOF", "0", "2", "1000"));
        Assert.Equal(1, _node.Replication.AcknowledgementRequests);
        _node.Replication.Fsynced.Add(_node.Replication.Offset);
        _node.Replication.Fsynced.Add(_node.Replication.Offset - 1);
        _node.Engine.Events.AcknowledgementsChanged(_node.NowMs);
        Assert.Empty(_node.Client.Received());
        _node.NowMs += 1000;
        _node.Engine.Housekeeping.Cron(_node.NowMs);
        Assert.Equal(["[(integer) 0, (integer) 1]"], _node.Client.ReceivedText());
    }

    [Fact]
    public void An_AOF_without_its_base_does_not_satisfy_WAITAOF()
    {
        _node.Server.Aof = new AofStatusInfo { IsEnabled = true };
        Assert.Empty(_node.Client.DoMany("WAITAOF", "1", "0", "10"));
        _node.NowMs += 10;
        _node.Engine.Housekeeping.Cron(_node.NowMs);
        Assert.Equal(["[(integer) 0, (integer) 0]"], _node.Client.ReceivedText());
    }

    [Fact]
    public void Inside_a_transaction_WAITAOF_does_not_wait()
    {
        _node.Server.Aof = new AofStatusInfo { IsEnabled = true, IsComplete = true, EndOffset = 1 };
        _node.Line("MULTI");
        _node.Line("WAITAOF 1 0 0");
        Assert.Equal("[[(integer) 0, (integer) 0]]", _node.Line("EXEC"));
    }

    [Fact]
    public void BGREWRITEAOF_says_whether_it_has_begun()
    {
        Assert.Equal("Background append only file rewriting started", _node.Line("BGREWRITEAOF"));
        _node.Server.AofRewrite = SaveResult.Scheduled;
        Assert.Equal("Background append only file rewriting scheduled", _node.Line("BGREWRITEAOF"));
        _node.Server.AofRewrite = SaveResult.Failed("ERR no");
        Assert.Equal("(error) ERR no", _node.Line("BGREWRITEAOF"));
    }

    [Fact]
    public void Writes_are_refused_while_the_file_cannot_be_written()
    {
        _node.Server.AofWriteError = "MISCONF Errors writing to the AOF file: No space left on device";
        Assert.Equal("(error) MISCONF Errors writing to the AOF file: No space left on device", _node.Line("SET a b"));
        Assert.Equal("(error) MISCONF Errors writing to the AOF file: No space left on device", _node.Line("PING"));
        Assert.Equal("(nil)", _node.Line("GET a"));
        Assert.StartsWith(
            "(error) MISCONF Errors writing to the AOF file: No space left on device script: ", _node.Ask("EVAL", "return redis.call('SET', 'a', 'b')", "0"));
        _node.Server.AofWriteError = null;
        Assert.Equal("OK", _node.Line("SET a b"));
    }

    [Fact]
    public void PUBLISH_goes_only_to_replicas_but_its_SELECT_also_goes_to_the_AOF()
    {
        _node.Line("SELECT 3");
        _node.Line("PUBLISH channel message");
        _node.Line("SET key value");
        Assert.Equal(["SELECT 3", "PUBLISH channel message", "SET key value"], _node.Replication.TakePropagated());
    }
}
