using System.Text;
using AkkaKv.Node.ReplicaLinks;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

public sealed class ReplicaDialectTests
{
    [Theory]
    [InlineData("psync2", Dialect.Redis70)]
    [InlineData("rdb-channel-repl", Dialect.Redis74)]
    public void A_Redis_that_cannot_be_asked_is_taken_for_the_oldest_with_its_handshake(string ability, Dialect expected)
    {
        var handshake = new ReplicaHandshake();
        handshake.Apply("capa"u8, Encoding.ASCII.GetBytes(ability));
        Assert.Equal(expected, ReplicaDialect.Guess(handshake));
    }
}
