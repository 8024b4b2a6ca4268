using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>The limits for clients do not apply to the cluster's own links.</summary>
public sealed class InternalLinkTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    [Fact]
    public void A_router_keeps_its_control_connection_while_many_clients_work_and_after_they_have_left()
    {
        Start(new() { HasPassword = true });
        var observer = Connect(Master);
        var clients = Enumerable.Range(0, 16).Select(_ => Connect(Router)).ToList();
        string CountConnections() =>
            Ask(observer, "INFO", "stats").Split("\r\n").Single(line => line.StartsWith("total_connections_received", StringComparison.Ordinal));
        void Work()
        {
            for (var round = 0; round < 10; round++)
            {
                clients.ForEach(client => Assert.Equal("OK", Ask(client, "SET", "key", "value")));
                World.Run(300);
            }
        }

        Work();
        var before = CountConnections();
        Work();
        clients.ForEach(client => Ask(client, "EVAL", "return redis.call('incr', KEYS[1])", "1", "counter"));
        clients.ForEach(client => client.Close());
        World.Run(3_000);

        Assert.Equal(before, CountConnections());
    }
}
