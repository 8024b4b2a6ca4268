using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Backups.Standby;

/// <summary>A standby has the users of its primary, and keeps the logins of the pair.</summary>
public sealed class StandbyUserTests(ITestOutputHelper output) : StandbyTestBase(output)
{
    [Fact]
    [Trait("Suite", "Long")]
    public void A_new_follower_catches_up_with_the_users()
    {
        StartBoth();
        Do(East, "ACL SETUSER gone on >a +get", "ACL SETUSER changed on >a +get");
        Pair().Kill();
        Assert.Equal(UsersOf(East), UsersOf(West));

        Do(East, "ACL DELUSER gone", "ACL SETUSER changed off");
        StartFollower(West);
        AwaitLevel(West);

        Assert.Equal(["changed", "default"], NamesOf(West));
        Assert.Equal(UsersOf(East), UsersOf(West));
    }

    [Fact]
    [Trait("Suite", "Long")]
    public void A_switch_brings_the_last_changes_of_users_and_keeps_the_logins_of_the_pair()
    {
        StartBoth();
        (LoginAt[East], LoginAt[West]) = ("at/east", "at/west");
        Do(East, "ACL SETUSER at/east on >secret ~* &* +@all", "ACL SETUSER gone on >a +get", "ACL SETUSER changed on >a +get");
        Do(West, "ACL SETUSER at/west on >secret ~* &* +@all");
        var follower = Pair();

        var command = BeginSwitch(West);
        Do(East, "ACL DELUSER gone", "ACL SETUSER changed off", "ACL SETUSER added on >a +set");
        AwaitEnd(command);

        Assert.Equal(["added", "at/east", "at/west", "changed", "default"], NamesOf(West));
        Assert.Empty(UsersOf(East).Except(UsersOf(West)));

        Await("the end of the follower", () => follower.HasSucceeded);
        Do(West, "ACL DELUSER at/east added");
        StartFollower(East);
        AwaitLevel(East);
        AwaitEnd(Switch(East));
        Assert.Equal(["at/east", "at/west", "changed", "default"], NamesOf(East));
    }

    private string[] UsersOf(ClusterSimulation cluster) =>
        [.. Call(EntryOf(cluster), "ACL", "LIST").Items.Select(line => line.Text.Replace(" sanitize-payload", "", StringComparison.Ordinal))];

    private string[] NamesOf(ClusterSimulation cluster) => [.. UsersOf(cluster).Select(line => line.Split(' ')[1]).Order(StringComparer.Ordinal)];
}
