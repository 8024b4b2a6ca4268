using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

public sealed class PasswordFileTests
{
    [Fact]
    public async Task A_client_keeps_writing_while_its_password_is_retired_and_the_master_changes()
    {
        using var secrets = new TestDirectory();
        string file = secrets.Write("password", "old\n");
        string[] settings = ["gateway.password", "replication.master-password", "sentinel.master-defaults.password"];
        using var cluster = await LocalCluster.StartAsync(
            replicas: 2, sentinels: 1, [.. settings.SelectMany(setting => (string[])["--set", $"akkakv.{setting}-file={file}"])]);
        using var client = await RespConnection.OpenAsync(cluster.RouterPort);
        Assert.Equal("OK", (await client.CallAsync("AUTH", "old")).Text);

        Task rotation = RotateAsync(cluster, secrets);
        int count = 0;
        while (!rotation.IsCompleted)
        {
            Assert.Equal($"{++count}", (await client.CallAsync("INCR", "count")).Text);
        }

        await rotation;

        Assert.Equal($"{count + 1}", (await client.CallAsync("INCR", "count")).Text);
    }

    private static async Task RotateAsync(LocalCluster cluster, TestDirectory secrets)
    {
        string previous = secrets.Write("password.previous", "old\n");
        secrets.Write("password", "new\n");
        await AwaitLoginAsync(cluster, "new", "OK");
        File.Delete(previous);
        await AwaitLoginAsync(cluster, "old", "WRONGPASS");
        await PlannedFailover.RunAsync(cluster.SentinelPorts[0], "mymaster");
    }

    private static Task AwaitLoginAsync(LocalCluster cluster, string password, string reply) =>
        Task.WhenAll(cluster.DataPorts.Select(port => Eventually.TrueAsync(
        $"{reply} for the {password} password at {port}",
        async () => (await RespConnection.OnceAsync(port, "AUTH", password)).Text.StartsWith(reply, StringComparison.Ordinal))));
}
