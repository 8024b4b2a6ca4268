using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>What CLIENT LIST shows of a connection, as redis-server 7.0.15 does.</summary>
public sealed class ClientListTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Fact]
    public void The_request_of_the_calling_client_counts_towards_its_memory()
    {
        Assert.Contains(" argv-mem=10 ", _node.Do("CLIENT", "LIST").Text);
        Assert.Contains(" argv-mem=10 ", _node.Do("CLIENT", "INFO").Text);
    }

    [Fact]
    public void The_list_of_subscribers_follows_their_subscriptions_and_is_ordered_by_id()
    {
        TestClient[] clients = [.. Enumerable.Range(0, 100).Select(_ => _node.Connect())];
        Array.ForEach([.. Enumerable.Reverse(clients)], client => client.Do("SUBSCRIBE", "c"));
        clients[0].Do("UNSUBSCRIBE");
        clients[1].Do("RESET");
        clients[2].Disconnect();
        Assert.Equal(clients[3..].Select(client => $"id={client.Session.Id}"), Ids("TYPE"));
        Assert.Equal(3, Ids("NOT-TYPE").Count());

        IEnumerable<string> Ids(string filter) =>
            _node.Do("CLIENT", "LIST", filter, "pubsub").Text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]);
    }

    [Fact]
    public void The_request_of_a_blocked_client_counts_towards_its_memory()
    {
        TestClient waiting = _node.Connect();
        waiting.DoMany("BLPOP", "qqq", "0");
        Assert.Contains(" argv-mem=9 ", LineOf(waiting));
    }

    [Theory]
    [InlineData("GET a", "get")]
    [InlineData("GET", "get")]
    [InlineData("CLIENT ID", "client|id")]
    [InlineData("CLIENT FOO", "NULL")]
    [InlineData("foo", "NULL")]
    public void The_command_is_the_one_that_came_last_whether_it_ran_or_not(string line, string shown)
    {
        TestClient other = _node.Connect();
        other.Line(line);
        Assert.Contains($" cmd={shown} ", LineOf(other));
    }

    [Fact]
    public void The_command_of_a_client_in_a_transaction_is_the_one_that_it_queued_last()
    {
        TestClient other = _node.Connect();
        other.Line("MULTI");
        other.Line("GET a");
        Assert.Contains(" cmd=get ", LineOf(other));
    }

    private string LineOf(TestClient client) => _node.Do("CLIENT", "LIST", "ID", $"{client.Session.Id}").Text;
}
