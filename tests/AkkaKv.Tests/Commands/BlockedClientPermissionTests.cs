using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests what happens when a user loses an ACL permission while one of its clients is blocked on a key.</summary>
public sealed class BlockedClientPermissionTests
{
    [Theory]
    [InlineData("BLPOP k 0", "resetkeys", "RPUSH k job")]
    [InlineData("BLPOP k 0", "resetdbs db=1", "RPUSH k job")]
    [InlineData("XREAD BLOCK 0 STREAMS k $", "-@all", "XADD k * f job")]
    public void At_version_8_the_client_is_refused_and_the_data_stay(string wait, string rule, string write)
    {
        using TestNode node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });
        node.Line("ACL SETUSER worker on nopass ~* +@all");
        TestClient worker = node.Connect();
        worker.Line("AUTH worker any");
        Assert.Empty(worker.DoMany(wait.Split(' ')));

        node.Line($"ACL SETUSER worker {rule}");
        node.Line(write);

        Assert.Contains("NOPERM", Assert.Single(worker.ReceivedText()), StringComparison.Ordinal);
        Assert.Equal(1, node.Do("EXISTS", "k").Integer);
    }
}
