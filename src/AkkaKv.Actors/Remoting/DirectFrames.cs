using System.Globalization;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Akka.Serialization;
using AkkaKv.Actors.Messages;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Encodes and delivers one connection's direct frames, which bypass Akka.Remote. A frame is a zero byte (no Akka.Remote frame begins with one), the line
/// <c>receiver#uid sender#uid serializer manifest</c>, and the serialised message. Sender and receiver must be directly below <c>/user</c>.
/// </summary>
/// <remarks>
/// A connection uses the same few direct frame headers repeatedly, so each header is built or resolved once and cached. Any thread may encode frames, but
/// only one thread at a time may deliver them.
/// </remarks>
internal sealed class DirectFrames(ExtendedActorSystem system, Address node)
{
    private const int RoutesMax = 128;
    private const int HeaderLengthMax = 256;

    private volatile OutboundFrameHeader[] _outbound = [];
    private InboundFrameHeader[] _inbound = [];

    /// <summary>
    /// The frame by which a node announces that it accepts direct frames. Earlier versions read it as Akka.Remote's own heartbeat; see
    /// <see cref="ConnectionFailureDetector.Receipt"/>.
    /// </summary>
    public static ReadOnlySpan<byte> Offer => [0x12, 0x02, 0x08, 0x03, 0x78, 0x02];

    /// <summary>Whether a frame is a direct frame.</summary>
    public static bool IsDirect(ReadOnlySpan<byte> frame) => frame[0] == 0;

    /// <summary>Whether a direct frame can address the actor, which requires it to be directly below <c>/user</c>.</summary>
    public static bool CanAddress(ActorPath actor) => actor is { Depth: 2, Parent.Name: "user" };

    /// <summary>
    /// Encodes a message as a direct frame; returns null if it is not in <c>messages.proto</c>, or a frame cannot address the sender. A uid of 0 means any
    /// actor with the receiver's name.
    /// </summary>
    public byte[]? Encode(string receiver, long uid, object message, IActorRef? sender)
    {
        if (system.Serialization.FindSerializerFor(message) is not MessageSerializer serializer)
        {
            return null;
        }

        var manifest = serializer.Manifest(message);
        foreach (var route in _outbound)
        {
            if (route.Serializer == serializer && route.Manifest == manifest && ReferenceEquals(route.Sender, sender) && route.Uid == uid
                && route.Receiver == receiver)
            {
                return [.. route.Header, .. serializer.ToBinary(message)];
            }
        }

        if (sender?.Path is not { Address.HasLocalScope: true } from || !CanAddress(from))
        {
            return null;
        }

        var header = Encoding.UTF8.GetBytes(FormattableString.Invariant($"\0{receiver}#{uid} {from.Name}#{from.Uid} {serializer.Identifier} {manifest}\n"));
        _outbound = [.. _outbound.TakeLast(RoutesMax), new OutboundFrameHeader(receiver, uid, sender, serializer, manifest, header)];
        return [.. header, .. serializer.ToBinary(message)];
    }

    /// <summary>
    /// Delivers a frame's message to its receiver. As in Akka.Remote, an unreadable message is dropped and the connection stays open: it may come from a later
    /// version.
    /// </summary>
    public void Deliver(ReadOnlySpan<byte> frame)
    {
        try
        {
            var route = FindRoute(frame);
            var body = frame[route.Header.Length..];
            if (route.Recent.Find(body) is not { } message)
            {
                var bytes = body.ToArray();
                message = system.Serialization.Deserialize(bytes, route.Serializer, route.Manifest);
                if (Heartbeats.Include(message))
                {
                    route.Recent.Add(bytes, message);
                }
            }

            // The receiver is looked up for each message, because it may not have started yet, or another actor may have taken over its name.
            system.Guardian.GetChild(route.ReceiverPath).Tell(message, route.Sender);
        }
        catch (Exception e)
        {
            system.Log.Warning("A message from node {0} cannot be read and is dropped: {1}", node, e.Message);
        }
    }

    private InboundFrameHeader FindRoute(ReadOnlySpan<byte> frame)
    {
        foreach (var known in _inbound)
        {
            if (frame.StartsWith(known.Header))
            {
                return known;
            }
        }

        var end = frame.IndexOf((byte)'\n');
        if (end is < 0 or > HeaderLengthMax || Encoding.UTF8.GetString(frame[1..end]).Split(' ') is not [var to, var from, var serializer, var manifest])
        {
            throw new InvalidDataException("its header is malformed");
        }

        var route = new InboundFrameHeader(frame[..(end + 1)].ToArray(), [to], system.Provider.ResolveActorRef($"{node}/user/{from}"),
            int.Parse(serializer, CultureInfo.InvariantCulture), manifest);
        _inbound = [.. _inbound.TakeLast(RoutesMax), route];
        return route;
    }

    private sealed record OutboundFrameHeader(string Receiver, long Uid, IActorRef Sender, Serializer Serializer, string Manifest, byte[] Header);

    private sealed record InboundFrameHeader(byte[] Header, string[] ReceiverPath, IActorRef Sender, int Serializer, string Manifest)
    {
        public RecentMessageCache Recent { get; } = new();
    }
}
