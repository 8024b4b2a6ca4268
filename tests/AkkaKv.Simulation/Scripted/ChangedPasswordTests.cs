using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>Tests that a password set by a command stays in effect until the password in the configuration changes.</summary>
public sealed class ChangedPasswordTests(ITestOutputHelper output) : PasswordChangeTestBase(output)
{
    [Fact]
    public void A_stale_masterauth_is_reported_in_INFO_before_the_next_failover()
    {
        Configure(Old);
        StartWithOldPassword(new() { Sentinels = 1, SentinelTuning = ["sentinel.hold-feature-level=on"] });
        Assert.DoesNotContain("masterauth_mismatch", Ask(Node(2), "INFO", "replication"));
        Order(Node(2), $"CONFIG SET masterauth {Leaked}");
        Assert.Equal("1", Info(Node(2), "replication", "masterauth_mismatch"));
    }

    [Theory]
    [InlineData("CONFIG REWRITE")]
    [InlineData("ACL SAVE", $"gateway.acl-file={AclFile}")]
    public void A_changed_password_replaces_the_saved_ones_for_good(string save, params string[] settings)
    {
        Configure(Old, settings);
        StartWithOldPassword(OneNode);
        Order(Node(1), $"ACL SETUSER default >{Leaked} -lolwut", save);
        StartAgain(Node(1));
        Assert.Equal([Old, Leaked], Accepted(Node(1)));

        Configure(New, settings);
        StartAgain(Node(1));
        Assert.Equal([New], Accepted(Node(1)));
        AwaitLog(Node(1), "gateway.password was changed");

        Configure(Old, settings);
        StartAgain(Node(1));
        Assert.Equal([Old], Accepted(Node(1)));
        Assert.StartsWith("NOPERM", Ask(Node(1), "LOLWUT"));
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public void A_node_with_a_changed_password_takes_only_the_other_rules_from_its_master(bool hasShards, bool hasCatalog)
    {
        Configure(Old, $"gateway.users.app.rules=on >{Old}");
        var layout = hasShards ? DataNodeLayout.DeclaredShards : DataNodeLayout.OneMaster;
        StartWithOldPassword(new() { Layout = layout, HasQuorum = false, Sentinels = hasCatalog ? 1 : 3 }, hasCatalog);
        Order(Router, $"CONFIG SET requirepass {Old} masterauth {Old}", $"ACL SETUSER default >{New} >{Leaked}", $"ACL SETUSER app >{Leaked} +echo");
        var (unchanged, changed) = (Node(2), Node(3));

        StartAgain(unchanged);
        Configure(New, $"gateway.users.app.rules=on >{New}");
        StartAgain(changed);
        World.ClientPassword = New;
        AwaitReply("OK", changed, "ACL", "DRYRUN", "app", "ECHO", "x");
        AwaitReply("master_link_status:up", changed, "INFO", "replication");
        Order(Router, "ACL SETUSER default -lolwut");
        AwaitReply("NOPERM", changed, "LOLWUT");

        Assert.Equal([Old, New, Leaked], Accepted(unchanged));
        Assert.Equal([New], Accepted(changed));
        Assert.Equal([New], Accepted(changed, "app"));
        Assert.Equal(New, Call(changed, "CONFIG", "GET", "masterauth")[1].Text);

        Order(Router, $"ACL SETUSER app resetpass >{Old}");
        Await("the operator's new password", () => Accepted(changed, "app") is [Old]);
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_changed_password_replaces_the_one_that_a_sentinel_remembers()
    {
        Configure(Old);
        StartWithOldPassword(OneNode);
        Order(Sentinel, $"SENTINEL SET mymaster auth-pass {Leaked}", "SENTINEL MONITOR other 10.0.9.9 6379 1", "SENTINEL SET other auth-pass its-own");
        StartAgain(Sentinel);
        Assert.Contains(Leaked, ReadFile(Sentinel, PathOf(Sentinel, "sentinel.json")));

        Configure(New);
        StartAgain(Node(1), Sentinel);
        World.ClientPassword = New;

        AwaitLog(Sentinel, "replaces the remembered one");
        AwaitReply("name=sentinel-", Node(1), "CLIENT", "LIST");
        Order(Sentinel, "SENTINEL FLUSHCONFIG");
        Assert.DoesNotContain(Leaked, ReadFile(Sentinel, PathOf(Sentinel, "sentinel.json")));
        Assert.Contains("its-own", ReadFile(Sentinel, PathOf(Sentinel, "sentinel.json")));
    }
}
