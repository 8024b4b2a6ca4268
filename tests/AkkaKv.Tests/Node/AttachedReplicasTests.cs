using System.Net;
using Akka.Actor;
using AkkaKv.DataNode.ReplicaLinks;

namespace AkkaKv.Tests.Node;

public sealed class AttachedReplicasTests
{
    [Theory]
    [InlineData("10.0.0.5", "replica-10.0.0.5:6379-7")]
    [InlineData("::1", "replica-::1:6379-7")]
    [InlineData("fe80::1%2", "replica-fe80::1-2:6379-7")]
    public void A_replica_may_come_from_any_address(string address, string expected)
    {
        var name = AttachedReplicas.ActorName(new IPEndPoint(IPAddress.Parse(address), 6379), 7);
        Assert.Equal(expected, name);
        Assert.True(ActorPath.IsValidPathElement(name));
    }
}
