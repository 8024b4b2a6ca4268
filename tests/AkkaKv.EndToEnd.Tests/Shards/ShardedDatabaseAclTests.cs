using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests an ACL user who is restricted to one database and connects through the router of a sharded cluster.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class ShardedDatabaseAclTests(ShardedClusterFixture shared)
{
    private const string Refused = "NOPERM No permissions to access database";

    [Fact]
    public async Task Every_shard_restricts_the_user_to_its_allowed_database()
    {
        int port = shared.Cluster.RouterPort;
        Assert.Equal("OK", (await RespConnection.OnceAsync(port, "ACL", "SETUSER", "ninth", "on", ">pw", "~*", "+@all", "db=9")).Text);
        using RespConnection client = await RespConnection.OpenAsync(port);
        Assert.Equal("OK", (await client.CallAsync("AUTH", "ninth", "pw")).Text);
        foreach (string request in (string[])["GET a", "MSET a 1 b 2 c 3", "KEYS *", "SELECT 1", "GET b"])
        {
            Assert.Equal((request, Refused), (request, (await client.CallAsync(request.Split(' '))).Text));
        }

        Assert.Equal("OK", (await client.CallAsync("SELECT", "9")).Text);
        Assert.Equal("OK", (await client.CallAsync("MSET", "a", "1", "b", "2", "c", "3")).Text);
        foreach (string request in (string[])["MOVE a 0", "COPY a {a}2 DB 0", "FLUSHALL", "SELECT 0"])
        {
            Assert.Equal((request, Refused), (request, (await client.CallAsync(request.Split(' '))).Text));
        }

        Assert.Equal(3, (await client.CallAsync("DEL", "a", "b", "c")).Integer);
        Assert.Equal(1, (await RespConnection.OnceAsync(port, "ACL", "DELUSER", "ninth")).Integer);
    }
}
