using System.Text;
using AkkaKv.Network.Channels;
using AkkaKv.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Fuzzes the frames of a router's link. The channels must get the same bytes however the input is cut, and must end with the link.</summary>
internal sealed class ChannelFuzzTarget : IFuzzTarget
{
    public const string TargetName = "channels";

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["\u0001\0\0\0", "\0\0\u0004\0", "\u00FF\u00FF\u00FF\u007F", "\u0003\0\0\0\0\u0001\0\0\0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        var output = new OutputBuffer();
        for (var count = random.Next(1, 20); count > 0; count--)
        {
            var data = new byte[random.Next(1, 40)];
            random.NextBytes(data);
            new ChannelFrame(ChannelFrameKind.Open, (uint)count).WriteTo(output);
            new ChannelFrame(ChannelFrameKind.Data, (uint)(count + random.Next(3)), data.Length).WriteTo(output);
            output.Write(data);
            new ChannelFrame(ChannelFrameKind.Close, (uint)random.Next(20)).WriteTo(output);
        }

        var input = output.ToArray();
        output.Clear();
        return input;
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        if (Receive(input, pieceBytes: 4096) != Receive(input, pieceBytes: 1 + (input.Length % 11)))
        {
            throw new FuzzFindingException("The channels' input depends on how the frames are cut");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static string Receive(byte[] input, int pieceBytes)
    {
        using var socket = new MemorySocket();
        var link = TestChannelConnection.Carrier(socket, accepts: true);
        foreach (var piece in input.Chunk(pieceBytes))
        {
            socket.Arrive(Encoding.Latin1.GetString(piece));
        }

        var outcome = string.Join(' ', link.Channels.Select(channel => $"{channel.IsClosed}:{Convert.ToHexString([.. channel.Received])}"));
        link.Close();
        return link.Channels.TrueForAll(channel => channel.IsClosed) ? outcome : throw new FuzzFindingException("A channel has outlived its link");
    }
}
