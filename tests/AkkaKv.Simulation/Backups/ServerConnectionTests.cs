using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups;

public sealed class ServerConnectionTests(ITestOutputHelper output) : BackupTestBase(output)
{
    private static readonly string[] WaitForEver = ["BLPOP", "nothing", "0"];

    [Fact]
    public void A_tool_logs_in_and_carries_a_large_value_from_one_cluster_to_another()
    {
        Start(SingleServer with { HasPassword = true });
        var other = StartAnother(Sharded(2));
        AwaitReply("OK", Node(1), "SET", "large", new string('v', 3 << 20));

        Run(async (loop, stop) =>
        {
            var both = await Task.WhenAll(CallAsync(loop, AccessTo(World), ["GET", "large"], stop), CallAsync(loop, AccessTo(other), ["PING"], stop));
            await CallAsync(loop, AccessTo(other), ["SET", "large", await loop.OffloadAsync(() => both[0])], stop);
            Assert.Same(loop, SynchronizationContext.Current);
        });

        Assert.Equal(Assert.Single(DataOf(World)), Assert.Single(DataOf(other)));
    }

    [Fact]
    public void A_tool_reads_its_password_file_at_each_login_and_falls_back_to_the_previous_password()
    {
        Start(SingleServer with { HasPassword = true });
        var access = new ServerConnectionOptions
        {
            Address = AccessTo(World).Address,
            ReadPasswords = new PasswordFile(Sentinel.Disk.Mount(), "/data/password", "outdated").Read,
        };
        WriteFile(Sentinel, "/data/password.previous", World.ClientPassword!);
        WriteFile(Sentinel, "/data/password", "new");
        Run((loop, stop) => CallAsync(loop, access, ["CONFIG", "SET", "requirepass", "new"], stop));

        WriteFile(Sentinel, "/data/password", "");

        Run(async (loop, stop) => Assert.Equal("PONG", await CallAsync(loop, access, ["PING"], stop)));
    }

    [Fact]
    public void A_wrong_password_is_denied()
    {
        Start(SingleServer with { HasPassword = true });
        var access = new ServerConnectionOptions { Address = AccessTo(World).Address, Password = "wrong" };

        Assert.Equal(BackupFailureKind.Denied, Assert.Throws<BackupException>(() => Run((loop, stop) => CallAsync(loop, access, ["PING"], stop))).Failure);
    }

    [Fact]
    public void A_password_for_a_server_without_one_is_refused_with_advice()
    {
        Start(SingleServer with { HasPassword = false });
        var access = new ServerConnectionOptions { Address = AccessTo(World).Address, Password = "needless" };

        var failure = Assert.Throws<BackupException>(() => Run((loop, stop) => CallAsync(loop, access, ["PING"], stop)));

        Assert.Equal(BackupFailureKind.Other, failure.Failure);
        Assert.EndsWith("unset REDISCLI_AUTH", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Silence_a_closed_connection_and_a_closed_port_are_transient()
    {
        Start(SingleServer);
        ExpectTransient("no answer", StartWaiting());

        var waiting = StartWaiting();
        Kill(Node(1));
        ExpectTransient("was closed", waiting);
        ExpectTransient("Cannot connect", StartWaiting());
    }

    [Fact]
    public void A_stop_ends_the_wait_for_a_reply()
    {
        Start(SingleServer);
        var waiting = StartWaiting();

        waiting.Terminate();

        Assert.ThrowsAny<OperationCanceledException>(() => AwaitEnd(waiting, timeoutMs: 100));
    }

    private static async Task<string> CallAsync(JobEventLoop loop, ServerConnectionOptions access, string[] command, CancellationToken stop)
    {
        using var connection = await ServerConnection.OpenAsync(loop, access, access.Address, stop);
        return (await connection.RequireAsync(command, stop)).Text;
    }

    private SimulatedBackupToolProcess<string> StartWaiting()
    {
        var process = Tool.Start((loop, stop) => CallAsync(loop, AccessTo(World), WaitForEver, stop));
        World.Run(100);
        return process;
    }

    private void ExpectTransient(string text, SimulatedBackupToolProcess<string> process)
    {
        var failure = Assert.Throws<BackupException>(() => AwaitEnd(process));
        Assert.True(failure.IsTransient);
        Assert.Contains(text, failure.Message);
    }
}
