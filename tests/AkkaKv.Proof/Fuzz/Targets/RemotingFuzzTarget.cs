using System.Net;
using System.Net.Sockets;
using System.Runtime.Serialization;
using Akka.Actor;
using AkkaKv.Actors.Messages;
using AkkaKv.Actors.Remoting;
using AkkaKv.Node.Operations;
using Google.Protobuf;
using Envelope = AkkaKv.Cluster.Wire.Envelope;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes node-to-node traffic: raw bytes from unauthenticated peers, and messages from authenticated ones. The input's first byte selects a message type to
/// decode, or sends the bytes to the remoting port. A message must be decoded, or be refused with an exception that drops only that message. The port must keep
/// working afterwards.
/// </summary>
internal sealed class RemotingFuzzTarget : IFuzzTarget
{
    public const string TargetName = "remoting";

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(20);

    private readonly ActorSystem _system = InterNodeMessageCatalog.Start();
    private readonly int _port;

    public RemotingFuzzTarget() => _port = Akka.Cluster.Cluster.Get(_system).SelfAddress.Port!.Value;

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words =>
        ["tcp://fuzz@127.0.0.1:1", "\x16\0tcp://fuzz@127.0.0.1:1", "AKKA\x02", "\xFF\xFF\xFF\xFF", "\xFF\xFF\xFF\xFF\xFF\xFF\xFF\xFF\x7F", "/user/node",
            "\0\0\0\0", "\x01\0\0\0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        if (random.Next(2) == 0)
        {
            return [(byte)(InterNodeMessageCatalog.Layouts.Count - 1), .. InterNodeMessageCatalog.RandomOf(Envelope.Descriptor, random).ToByteArray()];
        }

        int layout = random.Next(InterNodeMessageCatalog.Layouts.Count + 1);
        if (layout == InterNodeMessageCatalog.Layouts.Count)
        {
            // Build the two length-prefixed handshake frames: the first has the addresses of both nodes, and the second stands for the proof that the sender
            // knows the cluster's secret.
            byte[] hello = NodeHandshake.EncodeHello(
                $"tcp://fuzz@127.0.0.1:{random.Next(10)}", $"tcp://fuzz@127.0.0.1:{(random.Next(2) == 0 ? _port : 1)}", new byte[32]);
            if (random.Next(2) == 0)
            {
                hello = hello[..random.Next(1, hello.Length)];
            }

            byte[] proof = [3, .. new byte[random.Next(40)]];
            return [(byte)layout, .. BitConverter.GetBytes(hello.Length), .. hello, .. BitConverter.GetBytes(proof.Length), .. proof];
        }
        if (InterNodeMessageCatalog.Layouts[layout].Serializer == InterNodeMessageCatalog.Hyperion)
        {
            // Start from a valid serialized message, because the deserializer would reject random bytes at the first type name.
            SentinelOutlook example = SentinelOutlook.Example;
            var outlook = new SentinelOutlook([.. Enumerable.Repeat(example.Masters[0], random.Next(3))],
                [new EventOutlook(random.NextInt64(), "+sdown", new string('x', random.Next(300)))]);
            return [(byte)layout, .. _system.Serialization.Serialize(outlook)];
        }
        byte[] address = [27, .. "akka.tcp://fuzz@127.0.0.1:1"u8, 1, 0, 0, 0];
        byte[] rest = new byte[random.Next(40)];
        random.NextBytes(rest);
        return [(byte)layout, .. address, (byte)random.Next(4), .. random.Next(2) == 0 ? address : [], .. rest];
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        if (input.Length == 0)
        {
            return;
        }

        int choice = input[0] % (InterNodeMessageCatalog.Layouts.Count + 1);
        if (choice == InterNodeMessageCatalog.Layouts.Count)
        {
            Call(input.AsSpan(1));
        }
        else if (InterNodeMessageCatalog.Layouts[choice].Serializer == MessageSerializer.Id)
        {
            DecodeBySchema(input.AsSpan(1));
        }
        else
        {
            Decode(input[1..], InterNodeMessageCatalog.Layouts[choice]);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _system.Terminate().Wait(TimeSpan.FromSeconds(20));

    /// <summary>A message must be refused with the one exception that keeps the connection, or stay the same when it is passed on.</summary>
    private static void DecodeBySchema(ReadOnlySpan<byte> bytes)
    {
        object message;
        try
        {
            message = MessageSerializer.Read(bytes);
        }
        catch (SerializationException)
        {
            return;
        }

        byte[] written = MessageSerializer.Write(message);
        if (!written.AsSpan().SequenceEqual(MessageSerializer.Write(MessageSerializer.Read(written))))
        {
            throw new FuzzFindingException($"{message} changes when it is written and read again");
        }
    }

    private void Decode(byte[] bytes, (int Serializer, string Manifest) layout)
    {
        try
        {
            // Also render a decoded sentinel status message, because the status page must cope with anything that the Hyperion deserializer accepts.
            if (_system.Serialization.Deserialize(bytes, layout.Serializer, layout.Manifest) is SentinelOutlook outlook)
            {
                SentinelViewWriter.Write(outlook);
            }
        }
        catch (Exception e) when (e is SerializationException or ArgumentException or IOException or InvalidDataException or FormatException)
        {
            // The deserializer refused the message, which is allowed.
        }
    }

    /// <summary>Sends the bytes, shuts down the socket's sending side, and waits for the peer to close the connection.</summary>
    private void Call(ReadOnlySpan<byte> bytes)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.ReceiveTimeout = (int)AnswerMax.TotalMilliseconds;
        socket.LingerState = new LingerOption(true, 0);
        socket.Connect(IPAddress.Loopback, _port);
        Span<byte> ignored = stackalloc byte[1024];
        try
        {
            socket.Send(bytes);
            socket.Shutdown(SocketShutdown.Send);
            while (socket.Receive(ignored) > 0)
            {
                // Discard the node's handshake challenge or refusal.
            }
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.ConnectionReset or SocketError.Shutdown or SocketError.ConnectionAborted)
        {
            // Ignore the error: the node under test closed the connection while the fuzz input was still being sent.
        }
    }
}
