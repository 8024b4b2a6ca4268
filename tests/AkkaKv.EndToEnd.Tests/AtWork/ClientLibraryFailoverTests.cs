using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>Each library recovers by itself from any change of master, and a planned failover neither loses nor repeats a job.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class ClientLibraryFailoverTests(LibraryFailoverFixture work) : IClassFixture<LibraryFailoverFixture>
{
    [ClientLibraryTheory("ioredis")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void Ioredis_recovers_automatically(string way) => work.AssertWentOn("ioredis", way);

    [ClientLibraryTheory("node-redis")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void Node_redis_recovers_automatically(string way) => work.AssertWentOn("node-redis", way);

    [ClientLibraryTheory("bullmq")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void BullMQ_keeps_processing_jobs_and_flows(string way) => work.AssertWentOn("bullmq", way);

    [ClientLibraryTheory("redis-py")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void Redis_py_recovers_automatically(string way) => work.AssertWentOn("redis-py", way);

    [ClientLibraryTheory("rq")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void RQ_keeps_processing_jobs(string way) => work.AssertWentOn("rq", way);

    [ClientLibraryTheory("celery")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void Celery_keeps_processing_tasks(string way) => work.AssertWentOn("celery", way);

    [ClientLibraryTheory("sidekiq")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void Sidekiq_keeps_processing_jobs(string way) => work.AssertWentOn("sidekiq", way);

    [ClientLibraryTheory("phpredis")]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void Phpredis_recovers_automatically(string way) => work.AssertWentOn("phpredis", way);

    [ClientLibraryTheory]
    [InlineData("router")]
    [InlineData("sentinel")]
    public void StackExchange_Redis_recovers_automatically(string way) => work.AssertWentOn("StackExchange.Redis", way);

    [ClientLibraryTheory]
    [InlineData("router")]
    public void No_user_gains_permissions_in_a_failover(string way) =>
        Assert.True(work.GrownRights.Count == 0, $"through the {way}: {string.Join(", ", work.GrownRights)}");
}
