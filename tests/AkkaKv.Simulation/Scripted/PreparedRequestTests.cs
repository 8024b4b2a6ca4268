using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A request whose outcome depends on the disk waits before it runs, and stops no other client.</summary>
public sealed class PreparedRequestTests(ITestOutputHelper output) : StalledDiskTestBase(output)
{
    private const string AclFile = "/users.acl";

    [Theory]
    [InlineData("ACL LOAD", null)]
    [InlineData("CONFIG SET dir /data", null)]
    [InlineData("CONFIG SET appendonly yes", null)]
    [InlineData("CONFIG SET appendonly no", "no")]
    public void Only_the_caller_waits(string command, string? policy)
    {
        var server = StartServer(policy);
        Assert.Equal("OK", Ask(server, "SET", "key", "value"));
        server.Hardware.IsDiskStalled = true;

        var answers = Send(server, command);
        Assert.Equal("value", Ask(server, "GET", "key"));
        Assert.Empty(answers);
        Repair(server);
        Assert.Equal(["OK"], answers);
    }

    [Fact]
    public void Nothing_of_a_transaction_runs_if_the_disk_stays_stalled()
    {
        var server = StartServer();
        server.Hardware.IsDiskStalled = true;
        var answers = Send(server, "MULTI", "SET key value", "CONFIG SET maxmemory 1gb appendonly yes", "EXEC");
        World.Run(31_000);
        Assert.Matches("^EXECABORT .*MISCONF", answers[^1]);

        Repair(server);
        Assert.Equal(("0", "0", "0"), (Ask(server, "DBSIZE"), Info(server, "memory", "maxmemory"), Info(server, "persistence", "aof_enabled")));
    }

    [Fact]
    public void A_file_that_cannot_be_begun_takes_back_the_whole_command()
    {
        var server = StartServer();
        server.Disk.FailFsyncs = 1;
        Assert.Contains("Unable to turn on AOF", Ask(server, "CONFIG", "SET", "maxmemory", "1gb", "appendonly", "yes"));
        Assert.Equal("0", Info(server, "memory", "maxmemory"));
    }

    [Fact]
    public void A_missing_directory_takes_back_the_whole_command()
    {
        var server = StartServer();
        Assert.EndsWith("No such file or directory", Ask(server, "CONFIG", "SET", "maxmemory", "1gb", "dir", "/nowhere"));
        Assert.Equal("0", Info(server, "memory", "maxmemory"));
    }

    [Fact]
    public void Turning_the_file_off_acknowledges_no_earlier_write_that_it_lacks()
    {
        var server = StartServer("always");
        server.Hardware.IsDiskStalled = true;
        var (write, change) = (Send(server, "SET key waited"), Send(server, "CONFIG SET appendonly no"));
        Assert.Empty(write);

        Repair(server);
        Assert.Equal(["OK", "OK"], write.Concat(change));
        Assert.Contains(server.Disk.Files, file => ReadFile(server, file.Path).Contains("waited", StringComparison.Ordinal));
    }

    [Fact]
    public void The_file_is_turned_off_if_the_write_that_it_waits_for_fails()
    {
        var server = StartServer("always");
        server.Hardware.IsDiskStalled = true;
        var (write, change) = (Send(server, "SET key waited"), Send(server, "CONFIG SET appendonly no"));
        server.Disk.FailWrites = int.MaxValue;
        Repair(server);
        World.Run(500);

        Assert.Equal(["OK"], change);
        Assert.NotEqual("OK", Assert.Single(write));
    }

    [Fact]
    public void A_replica_that_cannot_begin_its_file_says_so()
    {
        Start(new() { AppendFsync = null });
        var replica = Replicas[0];
        replica.Disk.FailFsyncs = int.MaxValue;
        Assert.Equal("OK", Ask(Router, "CONFIG", "SET", "appendonly", "yes"));
        World.Run(500);
        Assert.Equal(("1", "err"), (Info(replica, "replication", "slave_cannot_write"), Info(replica, "persistence", "aof_last_bgrewrite_status")));
    }

    [Fact]
    public void A_load_does_not_bring_back_a_user_whose_deletion_was_saved_meanwhile()
    {
        var server = StartServer();
        Assert.Equal(["OK", "OK"], Send(server, "ACL SETUSER former on nopass", "ACL SAVE"));
        server.Hardware.IsDiskStalled = true;
        var load = Send(server, "ACL LOAD");
        Send(server, "ACL DELUSER former", "ACL SAVE");

        Repair(server);
        Assert.Equal(["OK"], load);
        Assert.StartsWith("WRONGPASS", Ask(server, "AUTH", "former", "any"));
    }

    [Fact]
    public void A_master_without_a_majority_answers_a_change_of_its_files()
    {
        Start(new());
        var master = Master;
        Pause(Replicas);
        Send(master, "SET key unconfirmed");
        Assert.Equal(["OK"], Send(master, "CONFIG SET appendonly no"));
    }

    private SimulatedHost StartServer(string? policy = null)
    {
        Launch(OneServer with { AppendFsync = policy, DataTuning = [$"gateway.acl-file={AclFile}", "gateway.enable-protected-configs=yes"] });
        WriteFile(Node(1), AclFile, "");
        AwaitOrder();
        return Master;
    }
}
