using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>Tests Node.js Redis clients, and libraries built on them, against a data node.</summary>
[Collection(SharedDataNodeFixture.Collection)]
public sealed class NodeJsClientTests(SharedDataNodeFixture node)
{
    [RequiresNodeJsFact]
    public Task Ioredis_runs_commands_pipelines_transactions_and_subscriptions() => NodeJsScripts.RunAsync("ioredis.mjs", node.Port, "ioredis");

    [NodeTheory]
    [InlineData(2)]
    [InlineData(3)]
    public Task Node_redis_runs_commands_transactions_and_subscriptions(int resp) =>
        NodeJsScripts.RunAsync("node-redis.mjs", node.Port, $"node-redis-{resp}", resp);

    [RequiresNodeJsFact]
    public Task BullMQ_runs_jobs_flows_schedules_and_limits() => NodeJsScripts.RunAsync("bullmq.mjs", node.Port, "bull");

    [RequiresNodeJsFact]
    public async Task Redlock_locks_on_three_servers()
    {
        using DataNode second = await DataNode.StartAsync();
        using DataNode third = await DataNode.StartAsync();
        await NodeJsScripts.RunAsync("redlock.mjs", node.Port, second.Port, third.Port);
    }
}
