using System.Buffers.Binary;
using Akka.Actor;
using AkkaKv.Actors.Remoting;
using Google.Protobuf;

namespace AkkaKv.Tests.Remoting;

public sealed class NodeAssociationTests
{
    [Fact]
    public void A_frame_that_is_too_long_is_dropped_and_reported_and_does_not_block_the_next()
    {
        using var sent = new MemoryStream();
        List<int> dropped = [];
        var association = new NodeAssociation(Address.AllSystems, Address.AllSystems, sent, frameLengthMax: 100, TimeSpan.FromMinutes(1), dropped.Add);

        Assert.True(association.Write(ByteString.CopyFrom(new byte[101])));
        Assert.True(association.Write(ByteString.CopyFrom(new byte[100])));

        Assert.Equal([101], dropped);
        Assert.Equal(LengthPrefixedFrames.HeaderLength + 100, sent.Length);
        Assert.Equal(100, BinaryPrimitives.ReadInt32LittleEndian(sent.ToArray()));
    }
}
