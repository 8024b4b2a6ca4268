using System.Text;
using AkkaKv.Engine.Sessions;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Requests that reach a master just after a handover are forwarded to its successor.</summary>
public sealed class PostHandoverRequestForwardingTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly List<ForwardedClientRequest> _passedOn = [];

    public PostHandoverRequestForwardingTests() => _node.Server.PassedOn = _passedOn;

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_request_held_during_the_failover_is_forwarded_and_its_client_is_disconnected_after_the_reply()
    {
        TestClient client = _node.Connect();
        client.Line("SELECT 3");
        _node.Engine.Pause.IsForFailover = true;
        Assert.Empty(client.DoMany("INCR", "counter"));
        HandOver();

        ForwardedClientRequest late = Assert.Single(_passedOn);
        Assert.Equal(["SELECT", "3"], Assert.Single(late.SetupCommands));
        Assert.Equal(["INCR counter"], Requests(late.Request));
        Assert.Null(client.CloseReason);
        Assert.True(_node.Engine.Events.HasForwardedRequests);

        _node.Engine.Events.CompleteForwardedRequest(late, ":1\r\n"u8, wasSent: true, _node.NowMs);
        Assert.Equal(["(integer) 1"], client.ReceivedText());
        Assert.NotNull(client.CloseReason);
        Assert.False(_node.Engine.Events.HasForwardedRequests);
    }

    [Fact]
    public void A_pipelining_client_is_disconnected_after_its_last_reply()
    {
        HandOver();
        TestClient client = _node.Connect();
        client.HasMoreInput = true;
        Assert.Empty(client.DoMany("RPUSH", "jobs", "1"));
        _node.Engine.Events.CompleteForwardedRequest(_passedOn[0], ":1\r\n"u8, wasSent: true, _node.NowMs);
        Assert.Equal(["(integer) 1"], client.ReceivedText());
        Assert.Equal(1, client.UnblockedCount);
        Assert.Null(client.CloseReason);

        client.HasMoreInput = false;
        Assert.Empty(client.DoMany("LLEN", "jobs"));
        _node.Engine.Events.CompleteForwardedRequest(_passedOn[1], ":1\r\n"u8, wasSent: true, _node.NowMs);
        Assert.Equal(["(integer) 1"], client.ReceivedText());
        Assert.NotNull(client.CloseReason);
    }

    [Fact]
    public void A_stall_of_the_server_does_not_make_its_clients_idle()
    {
        TestClient busy = _node.Connect();
        HandOver();

        _node.Advance(500);
        _node.Advance(1);

        Assert.Null(busy.CloseReason);
        Assert.Empty(busy.DoMany("DEL", "job"));
        Assert.Equal(["DEL job"], Requests(Assert.Single(_passedOn).Request));
    }

    [Fact]
    public void A_demoted_master_forwards_the_requests_of_its_clients_until_they_are_idle()
    {
        TestClient busy = _node.Connect();
        TestClient idle = _node.Connect();
        HandOver();
        Assert.Null(busy.CloseReason);

        _node.Advance(60);
        Assert.Equal("PONG", busy.Line("PING"));
        _node.Advance(60);
        Assert.NotNull(idle.CloseReason);
        Assert.Null(busy.CloseReason);

        // The demoted master must forward even a GET to the new master, because its own data may be stale.
        Assert.Empty(busy.DoMany("GET", "key"));
        Assert.Equal(["GET key"], Requests(Assert.Single(_passedOn).Request));
        TestClient script = _node.Connect();
        script.Session.IsFromFormerTerm = true;
        Assert.Empty(script.DoMany("EVAL", "return(1)", "0"));
        Assert.Equal(2, _passedOn.Count);
    }

    [Theory]
    [InlineData("BLPOP jobs 0")]
    [InlineData("XREAD BLOCK 0 STREAMS s $")]
    [InlineData("EVALSHA 930269f31393d0be681588b6ab08dccee7d6bb67 0")]
    [InlineData("EVALSHA_RO 930269f31393d0be681588b6ab08dccee7d6bb67 0")]
    public void A_client_of_the_master_whose_request_cannot_be_passed_on_is_disconnected_without_an_answer(string request)
    {
        TestClient client = _node.Connect();
        client.Line("SCRIPT LOAD return(1)");
        HandOver();
        Assert.Empty(client.DoMany(request.Split(' ')));
        Assert.NotNull(client.CloseReason);
        Assert.Empty(_passedOn);
    }

    [Fact]
    public void Requests_of_a_user_with_fewer_rights_than_this_node_are_not_forwarded()
    {
        _node.Line("ACL SETUSER few on >few ~app:* +@all");
        TestClient client = _node.Connect();
        client.Line("AUTH few few");
        HandOver();
        Assert.NotNull(client.CloseReason);

        TestClient late = _node.Connect();
        late.Line("AUTH few few");
        Assert.StartsWith("(error) READONLY", late.Line("SET app:key value"));
        Assert.Empty(_passedOn);
    }

    [Fact]
    public void Commands_from_the_new_master_are_executed_locally()
    {
        HandOver();
        TestClient master = _node.Connect();
        master.Session.Kind = AkkaKv.Engine.Sessions.SessionKind.Master;
        master.DoMany("SET", "key", "value");
        Assert.Null(master.CloseReason);
        Assert.Equal("value", _node.Connect().Line("GET key").Trim((char)34));
    }

    [Fact]
    public void A_transaction_of_a_client_with_a_stale_topology_is_forwarded_whole()
    {
        HandOver();
        TestClient client = _node.Connect();
        Assert.Equal("OK", client.Line("MULTI"));
        Assert.Equal("QUEUED", client.Line("RPUSH jobs 1"));
        Assert.Equal("QUEUED", client.Line("GET key"));
        Assert.Empty(client.DoMany("EXEC"));

        ForwardedClientRequest late = Assert.Single(_passedOn);
        Assert.Equal(["MULTI", "RPUSH jobs 1", "GET key", "EXEC"], Requests(late.Request));
        Assert.Equal(3, late.PrecedingReplyCount);
    }

    [Fact]
    public void Replica_reads_and_blocking_requests_are_not_forwarded()
    {
        HandOver();
        TestClient client = _node.Connect();
        Assert.Equal("(nil)", client.Line("GET key"));
        Assert.StartsWith("(error) READONLY", client.Line("BLPOP jobs 0"));
        Assert.Empty(_passedOn);
    }

    [Theory]
    [InlineData("INCR counter", true, "(error) UNKNOWNOUTCOME The master has changed and did not answer; the command may or may not have been executed")]
    [InlineData("INCR counter", false, null)]
    [InlineData("SADD set member", true, null)]
    [InlineData("SET lock id NX", true, "(error) UNKNOWNOUTCOME The master has changed and did not answer; the command may or may not have been executed")]
    public void A_missing_reply_never_leads_a_client_to_repeat_a_non_idempotent_request(string request, bool wasSent, string? expected)
    {
        HandOver();
        TestClient client = _node.Connect();
        client.DoMany(request.Split(' '));
        _node.Engine.Events.CompleteForwardedRequest(_passedOn[0], default, wasSent, _node.NowMs);
        Assert.Equal(expected is null ? [] : [expected], client.ReceivedText());
        Assert.NotNull(client.CloseReason);
    }

    [Theory]
    [InlineData("node-redis")]
    [InlineData("ioredis(jobs)")]
    [InlineData("go-redis(,go1.24)")]
    public void A_client_whose_library_retries_automatically_is_disconnected_before_anything_is_executed(string library)
    {
        TestClient client = _node.Connect();
        client.DoMany("CLIENT", "SETINFO", "LIB-NAME", library);
        _node.Engine.Pause.IsForFailover = true;
        Assert.Empty(client.DoMany("INCR", "counter"));
        HandOver();
        Assert.NotNull(client.CloseReason);
        Assert.Empty(client.ReceivedText());
        Assert.Empty(_passedOn);
    }

    [Fact]
    public void A_request_is_cancelled_when_its_client_disconnects()
    {
        HandOver();
        TestClient client = _node.Connect();
        client.DoMany("INCR", "counter");
        Assert.False(_passedOn[0].Cancelled.IsCancellationRequested);
        _node.Engine.Closing.HandleHalfClose(client.Session);
        Assert.True(_passedOn[0].Cancelled.IsCancellationRequested);
    }

    [Fact]
    public void After_a_while_a_former_master_is_a_replica_as_any_other()
    {
        HandOver();
        TestClient client = _node.Connect();
        _node.Advance(6_000);
        _node.Engine.Housekeeping.Cron(_node.NowMs);
        Assert.StartsWith("(error) READONLY", client.Line("SET key value"));
        Assert.Empty(_passedOn);
    }

    private void HandOver()
    {
        _node.Replication.IsFailingOver = true;
        _node.Replication.IsReplica = true;
        _node.Engine.Events.RoleChanged(_node.NowMs);
        _node.Replication.IsFailingOver = false;
        _node.Engine.Pause.IsForFailover = false;
        _node.Engine.Events.RoleChanged(_node.NowMs);
    }

    private static string[] Requests(AkkaKv.Protocol.OutputBuffer requests)
    {
        byte[] bytes = requests.ToArray();
        var batch = new AkkaKv.Protocol.RequestBatch();
        new AkkaKv.Protocol.RequestParser().Parse(bytes, 0, bytes.Length, batch, out _);
        return [.. Enumerable.Range(0, batch.Count)
            .Select(number => string.Join(' ', Enumerable.Range(0, batch[number].Count).Select(argument => Encoding.UTF8.GetString(batch[number][argument]))))];
    }
}
