using System.Text;
using AkkaKv.Engine;
using AkkaKv.Engine.Migrations;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Keys;

public sealed class MigrateCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    private RunningKeyMigration Begun => Assert.Single(_node.Server.Migrations);

    [Fact]
    public void A_key_is_sent_as_RESTORE_and_removed_when_the_target_has_it()
    {
        _node.Line("SET key value PX 5000");
        _ = _node.Propagated;
        Assert.Empty(_node.Client.DoMany("MIGRATE", "10.0.0.9", "7002", "key", "3", "250", "REPLACE"));
        Assert.Equal(ExecutionResult.Blocked, _node.Client.LastResult);
        Assert.Equal(new MigrationTarget("10.0.0.9", 7002, 250), Begun.Target);
        string[] sent = Sent();
        Assert.Equal("SELECT 3", sent[0]);
        Assert.StartsWith("RESTORE key 5000 ", sent[1]);
        Assert.EndsWith(" REPLACE", sent[1]);
        Assert.Equal(2, Begun.ReplyCount);

        End("+OK", "+OK");
        Assert.Equal(["OK"], _node.Client.ReceivedText());
        Assert.Equal(1, _node.Client.UnblockedCount);
        Assert.Equal(["DEL key"], _node.Propagated);
        Assert.Equal("(integer) 0", _node.Line("EXISTS key"));
    }

    [Fact]
    public void With_COPY_the_keys_stay_and_nothing_waits()
    {
        _node.Line("MSET a 1 b 2");
        _ = _node.Propagated;
        _node.Client.DoMany("MIGRATE", "h", "1", "", "0", "0", "COPY", "AUTH2", "user", "secret", "KEYS", "a", "absent", "b");
        Assert.Equal(["AUTH user secret", "SELECT 0", "RESTORE a", "RESTORE b"], Sent().Select(command => command.Split(" 0 ")[0]));
        Assert.Equal(1000, Begun.Target.TimeoutMs);
        Assert.Equal("OK", _node.Connect().Line("SET a 3"));
        Assert.Equal(["SET a 3"], _node.Propagated);
        End("+OK", "+OK", "+OK", "+OK");
        Assert.Equal(["OK"], _node.Client.ReceivedText());
        Assert.Empty(_node.Propagated);
        Assert.Equal("[3; 2]", _node.Line("MGET a b").Replace("\"", "").Replace(", ", "; "));
    }

    [Fact]
    public void Writes_to_a_migrating_key_wait_and_reads_do_not()
    {
        _node.Line("MSET key 1 other 1");
        _node.Client.DoMany("MIGRATE", "h", "1", "key", "0", "100");
        TestClient writer = _node.Connect();
        TestClient script = _node.Connect();
        TestClient transaction = _node.Connect();
        Assert.Empty(writer.DoMany("INCR", "key"));
        Assert.Equal(ExecutionResult.Blocked, writer.LastResult);
        Assert.Empty(script.DoMany("EVAL", "return redis.call('APPEND', KEYS[1], 'x')", "1", "key"));
        transaction.DoMany("MULTI");
        transaction.DoMany("SET", "key", "2");
        Assert.Empty(transaction.DoMany("EXEC"));
        TestClient others = _node.Connect();
        Assert.Equal("\"1\"", others.Line("GET key"));
        Assert.Equal("(integer) 2", others.Line("INCR other"));

        End("+OK", "+OK");
        Assert.Equal(["OK"], _node.Client.ReceivedText());
        Assert.Equal(["(integer) 1"], writer.ReceivedText());
        Assert.Equal(["(integer) 2"], script.ReceivedText());
        Assert.Equal(["[OK]"], transaction.ReceivedText());
        Assert.Equal("\"2\"", others.Line("GET key"));
    }

    [Fact]
    public void A_migrating_key_is_kept_if_a_script_changes_it_without_declaring_it()
    {
        _node.Line("MSET a 1 b 1 c 1");
        _node.Client.DoMany("MIGRATE", "h", "1", "", "0", "100", "KEYS", "a", "b", "c");
        TestClient others = _node.Connect();
        others.Do("EVAL", "redis.call('SET', 'a', 2) redis.call('DEL', 'b')", "0");
        _ = _node.Propagated;
        End("+OK", "+OK", "+OK", "+OK");
        Assert.StartsWith("(error) ERR a key was changed", Assert.Single(_node.Client.ReceivedText()));
        Assert.Equal(["DEL c"], _node.Propagated);
        Assert.Equal("\"2\"", _node.Line("GET a"));
    }

    [Fact]
    public void Keys_that_the_target_refuses_stay_and_the_error_is_passed_on()
    {
        _node.Line("MSET a 1 b 1");
        _ = _node.Propagated;
        _node.Client.DoMany("MIGRATE", "h", "1", "", "0", "100", "KEYS", "a", "b");
        End("+OK", "-BUSYKEY Target key name already exists.", "+OK");
        Assert.Equal(["(error) ERR Target instance replied with error: BUSYKEY Target key name already exists."], _node.Client.ReceivedText());
        Assert.Equal(["DEL b"], _node.Propagated);
    }

    [Fact]
    public void When_the_target_refuses_the_password_all_keys_stay()
    {
        _node.Line("SET a 1");
        _ = _node.Propagated;
        _node.Client.DoMany("MIGRATE", "h", "1", "a", "0", "100", "AUTH", "wrong");
        End("-WRONGPASS no", "-NOAUTH no", "-NOAUTH no");
        Assert.Equal(["(error) ERR Target instance replied with error: WRONGPASS no"], _node.Client.ReceivedText());
        Assert.Empty(_node.Propagated);
    }

    [Theory]
    [InlineData(MigrationFailure.Connecting, "connecting to the client")]
    [InlineData(MigrationFailure.Writing, "writing to target instance")]
    [InlineData(MigrationFailure.Reading, "reading to target instance")]
    public void A_broken_connection_is_an_IOERR_and_only_acknowledged_keys_are_removed(MigrationFailure failure, string what)
    {
        _node.Line("MSET a 1 b 1");
        _ = _node.Propagated;
        _node.Client.DoMany("MIGRATE", "h", "1", "", "0", "100", "KEYS", "a", "b");
        string[] replies = failure == MigrationFailure.Reading ? ["+OK", "+OK"] : [];
        _node.Engine.Events.EndMigration(Begun, new MigrationResult(replies, failure), _node.NowMs);
        Assert.Equal([$"(error) IOERR error or timeout {what}"], _node.Client.ReceivedText());
        Assert.Equal(replies.Length == 0 ? [] : ["DEL a"], _node.Propagated);
    }

    [Fact]
    public void Keys_are_still_migrated_if_the_client_disconnects()
    {
        _node.Line("SET a 1");
        TestClient client = _node.Connect();
        client.DoMany("MIGRATE", "h", "1", "a", "0", "100");
        client.Disconnect();
        End("+OK", "+OK");
        Assert.Equal("(integer) 0", _node.Line("EXISTS a"));
    }

    [Fact]
    public void A_server_that_became_a_replica_removes_nothing()
    {
        _node.Line("SET a 1");
        _node.Client.DoMany("MIGRATE", "h", "1", "a", "0", "100");
        _node.Replication.IsReplica = true;
        _node.Engine.Events.RoleChanged(_node.NowMs);
        Assert.NotNull(_node.Client.CloseReason);
        End("+OK", "+OK");
        Assert.Equal("\"1\"", _node.Connect().Line("GET a"));
    }

    [Theory]
    [InlineData("MIGRATE h 1 absent 0 100", "NOKEY")]
    [InlineData("MIGRATE h 1 key 0 100 KEYS key", "(error) ERR When using MIGRATE KEYS option, the key argument must be set to the empty string")]
    [InlineData("MIGRATE h 1 key x 100", "(error) ERR value is not an integer or out of range")]
    [InlineData("MIGRATE h 1 key 0 x", "(error) ERR value is not an integer or out of range")]
    [InlineData("MIGRATE h 1 key 0 100 AUTH", "(error) ERR syntax error")]
    [InlineData("MIGRATE h 1 key 0 100 AUTH2 user", "(error) ERR syntax error")]
    [InlineData("MIGRATE h 1 key 0 100 BOGUS", "(error) ERR syntax error")]
    [InlineData("COMMAND GETKEYS MIGRATE h 1 key 0 100 AUTH keys", "[key]")]
    public void Mistakes_and_absent_keys_are_answered_at_once(string line, string reply)
    {
        _node.Line("SET key 1");
        Assert.Equal(reply, _node.Line(line).Replace("\"", ""));
        Assert.Empty(_node.Server.Migrations);
    }

    [Fact]
    public void Nothing_can_migrate_in_a_transaction_or_where_no_connection_can_be_opened()
    {
        _node.Line("SET key 1");
        _node.Line("MULTI");
        _node.Line("MIGRATE h 1 key 0 100");
        Assert.Contains("not possible inside a transaction", _node.Line("EXEC"));
        _node.Server.CanMigrate = false;
        Assert.Equal("(error) IOERR error or timeout connecting to the client", _node.Line("MIGRATE h 1 key 0 100"));
        Assert.Equal("OK", _node.Line("SET key 2"));
    }

    private void End(params string[] replies) =>
        _node.Engine.Events.EndMigration(Begun, new MigrationResult(replies, MigrationFailure.None), _node.NowMs);

    /// <summary>The commands that MIGRATE sends to the target server, each with its arguments joined by spaces.</summary>
    private string[] Sent()
    {
        byte[] bytes = Begun.Request.ToArray();
        var batch = new RequestBatch();
        Assert.Equal(ParseStatus.Ok, new RequestParser().Parse(bytes, 0, bytes.Length, batch, out int consumed));
        Assert.Equal(bytes.Length, consumed);
        string[] commands = new string[batch.Count];
        for (int i = 0; i < commands.Length; i++)
        {
            RequestArguments request = batch[i];
            commands[i] = string.Join(' ', Enumerable.Range(0, request.Count).Select(a => Encoding.Latin1.GetString(request[a])));
        }

        return commands;
    }
}
