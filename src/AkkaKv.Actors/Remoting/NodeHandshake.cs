using System.Security.Cryptography;
using System.Text;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// Mutual authentication of two nodes: Hello → Challenge → Proof → Welcome, or a Refusal at any point. Each proves that it knows the cluster's secret by an
/// HMAC-SHA256 over both addresses and both sides' nonces. So the secret is never sent, and a proof cannot be replayed or relayed to a third node. The caller
/// proves first, so an unauthenticated caller gets nothing to test guessed secrets against.
/// </summary>
/// <remarks>
/// Without TLS the connection is unprotected after the handshake: an attacker who can modify packets can modify messages.
/// <para>
/// The Challenge and the Proof end with the feature level that their sender supports. Those of f12ec17 have none.
/// </para>
/// </remarks>
/// <param name="secret">The secret that this node uses for outgoing connections.</param>
/// <param name="self">This node's address, as other nodes know it.</param>
/// <param name="previousSecret">A second secret that is accepted from callers, and then used in the answer; empty: none.</param>
internal sealed class NodeHandshake(string secret, string self, string previousSecret = "")
{
    /// <summary>Maximum length of a handshake frame. It bounds the memory that an unauthenticated peer can use.</summary>
    public const int FrameLengthMax = 2048;

    private const byte Version = 2;
    private const int NonceLength = 32;
    private const int ProofLength = 1 + HMACSHA256.HashSizeInBytes;
    private const int AddressLengthMax = 512;

    private readonly CurrentAndPreviousSecret _secret = new(secret, previousSecret);

    /// <summary>The kind of a handshake frame, sent as its first byte.</summary>
    private enum HandshakeFrameKind : byte
    {
        Hello = 1,
        Challenge = 2,
        Proof = 3,
        Welcome = 4,
        Refusal = 5,
    }

    /// <summary>The feature level that the other node must support.</summary>
    public int RequiredLevel { get; init; } = FeatureLevels.Initial;

    private static ReadOnlySpan<byte> Magic => "AKKA"u8;

    /// <summary>Returns the feature level that the called node's program supports, and ends the handshake before either side has proved anything.</summary>
    public static async Task<int> AskLevelAsync(Stream stream, string caller, string called, CancellationToken cancellation)
    {
        var hello = EncodeHello(caller, called, RandomNumberGenerator.GetBytes(NonceLength));
        await LengthPrefixedFrames.WriteAsync(stream, hello, cancellation).ConfigureAwait(false);
        var challenge = await ReadAsync(stream, HandshakeFrameKind.Challenge, cancellation).ConfigureAwait(false);
        byte[] end = [(byte)HandshakeFrameKind.Refusal, (byte)ConnectionRefusalReason.OnlyAskedLevel];
        await LengthPrefixedFrames.WriteAsync(stream, end, cancellation).ConfigureAwait(false);
        return LevelOf(challenge, 1 + NonceLength);
    }

    /// <summary>Runs the caller's side of the handshake.</summary>
    /// <param name="stream">The connection to the called node.</param>
    /// <param name="called">The address of the node to connect to.</param>
    /// <param name="cancellation">Cancels the handshake.</param>
    /// <exception cref="NodeRefusedException">One side refused the handshake.</exception>
    /// <exception cref="InvalidDataException">The other side speaks another protocol.</exception>
    /// <exception cref="IOException">The connection broke or was closed during the handshake.</exception>
    public async Task InitiateAsync(Stream stream, string called, CancellationToken cancellation)
    {
        var hello = EncodeHello(self, called, RandomNumberGenerator.GetBytes(NonceLength));
        await LengthPrefixedFrames.WriteAsync(stream, hello, cancellation).ConfigureAwait(false);
        var challenge = await ReadAsync(stream, HandshakeFrameKind.Challenge, cancellation).ConfigureAwait(false);
        if (CheckLevel(challenge, 1 + NonceLength) is { } objection)
        {
            await LengthPrefixedFrames.WriteAsync(stream, [(byte)HandshakeFrameKind.Refusal, (byte)objection.Reason], cancellation).ConfigureAwait(false);
            throw objection;
        }

        byte[] proof = [.. Prove(_secret.Current, HandshakeFrameKind.Proof, hello, challenge), FeatureLevels.Supported];
        await LengthPrefixedFrames.WriteAsync(stream, proof, cancellation).ConfigureAwait(false);
        var welcome = await ReadAsync(stream, HandshakeFrameKind.Welcome, cancellation).ConfigureAwait(false);
        if (!CryptographicOperations.FixedTimeEquals(welcome, Prove(_secret.Current, HandshakeFrameKind.Welcome, hello, challenge)))
        {
            throw new NodeRefusedException(ConnectionRefusalReason.OtherSecret, byThisSide: true);
        }
    }

    /// <summary>Runs the accepting side of the handshake, and returns the caller's address.</summary>
    /// <param name="stream">The connection accepted from the calling node.</param>
    /// <param name="objection">
    /// The reason to refuse the calling node, if one is known before the handshake; otherwise null. The reason is sent to that node.
    /// </param>
    /// <param name="cancellation">Cancels the handshake.</param>
    /// <inheritdoc cref="InitiateAsync"/>
    public async Task<string> RespondAsync(Stream stream, NodeRefusedException? objection, CancellationToken cancellation)
    {
        var hello = await ReadAsync(stream, HandshakeFrameKind.Hello, cancellation).ConfigureAwait(false);
        var version = Decode(hello, out var caller, out var called);
        if (version != Version)
        {
            objection ??= new NodeRefusedException(ConnectionRefusalReason.OtherVersion, byThisSide: true);
        }
        else if (called != self)
        {
            objection ??= new NodeRefusedException(
                ConnectionRefusalReason.OtherAddress, byThisSide: true,
                $"it was addressed as {called}, but is {self} (akkakv.cluster.name, announce-host, announce-port)");
        }
        if (objection is null)
        {
            byte[] challenge = [(byte)HandshakeFrameKind.Challenge, .. RandomNumberGenerator.GetBytes(NonceLength), FeatureLevels.Supported];
            await LengthPrefixedFrames.WriteAsync(stream, challenge, cancellation).ConfigureAwait(false);
            var proof = await ReadAsync(stream, HandshakeFrameKind.Proof, cancellation).ConfigureAwait(false);
            objection = CheckLevel(proof, ProofLength);
            proof = proof[..Math.Min(proof.Length, ProofLength)];
            if (objection is null && _secret.Accepted.FirstOrDefault(known =>
                CryptographicOperations.FixedTimeEquals(proof, Prove(known, HandshakeFrameKind.Proof, hello, challenge))) is { } shared)
            {
                await LengthPrefixedFrames.WriteAsync(stream, Prove(shared, HandshakeFrameKind.Welcome, hello, challenge), cancellation).ConfigureAwait(false);
                return caller;
            }
            objection ??= new NodeRefusedException(ConnectionRefusalReason.OtherSecret, byThisSide: true);
        }
        await LengthPrefixedFrames.WriteAsync(stream, [(byte)HandshakeFrameKind.Refusal, (byte)objection.Reason], cancellation).ConfigureAwait(false);
        throw objection;
    }

    /// <summary>Parses a Hello and returns its version. The addresses are empty if the version is not ours.</summary>
    /// <exception cref="InvalidDataException">The frame is not a valid Hello.</exception>
    internal static byte Decode(ReadOnlySpan<byte> hello, out string caller, out string called)
    {
        caller = called = "";
        if (hello.Length < 2 + Magic.Length || hello[0] != (byte)HandshakeFrameKind.Hello || !hello[1..].StartsWith(Magic))
        {
            throw new InvalidDataException("it does not speak the nodes' protocol");
        }

        var version = hello[1 + Magic.Length];
        if (version != Version)
        {
            return version;
        }

        var rest = hello[(2 + Magic.Length)..];
        caller = Text(ref rest);
        called = Text(ref rest);
        return rest.Length == NonceLength ? version : throw new InvalidDataException("a greeting with a random number of the wrong length");
    }

    internal static byte[] EncodeHello(string caller, string called, ReadOnlySpan<byte> nonce) =>
        [(byte)HandshakeFrameKind.Hello, .. Magic, Version, .. LengthPrefixed(caller), .. LengthPrefixed(called), .. nonce];

    private static int LevelOf(byte[] frame, int position) => frame.Length > position ? frame[position] : FeatureLevels.Initial;

    private NodeRefusedException? CheckLevel(byte[] frame, int position)
    {
        var level = LevelOf(frame, position);
        var problem = level < FeatureLevels.OldestPeer ? $"the other program has only feature level {level}. {UnfinishedUpgradeCheck.Remedy}"
            : level < RequiredLevel ? $"the other program lacks the cluster's feature level {RequiredLevel}; upgrade it"
            : null;
        return problem is null ? null : new(ConnectionRefusalReason.OtherVersion, byThisSide: true, problem);
    }

    private static byte[] LengthPrefixed(string text)
    {
        var bytes = Encoding.UTF8.GetBytes(text);
        return [(byte)bytes.Length, (byte)(bytes.Length >> 8), .. bytes];
    }

    private static string Text(ref ReadOnlySpan<byte> rest)
    {
        var length = rest.Length < 2 ? int.MaxValue : rest[0] | (rest[1] << 8);
        if (length > AddressLengthMax || length > rest.Length - 2)
        {
            throw new InvalidDataException("a greeting that is cut off");
        }

        var text = Encoding.UTF8.GetString(rest.Slice(2, length));
        rest = rest[(2 + length)..];
        return text;
    }

    private static async Task<byte[]> ReadAsync(Stream stream, HandshakeFrameKind expected, CancellationToken cancellation)
    {
        var frame = await LengthPrefixedFrames.ReadAsync(stream, FrameLengthMax, cancellation).ConfigureAwait(false);
        if (frame is [(byte)HandshakeFrameKind.Refusal, var reason])
        {
            throw new NodeRefusedException((ConnectionRefusalReason)reason, byThisSide: false);
        }

        return frame[0] == (byte)expected ? frame : throw new InvalidDataException("it does not speak the nodes' protocol");
    }

    private static byte[] Prove(string secret, HandshakeFrameKind side, ReadOnlySpan<byte> hello, ReadOnlySpan<byte> challenge)
    {
        using var proof = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, Encoding.UTF8.GetBytes(secret));
        proof.AppendData([(byte)side, (byte)hello.Length, (byte)(hello.Length >> 8)]);
        proof.AppendData(hello);
        proof.AppendData(challenge);
        return [(byte)side, .. proof.GetHashAndReset()];
    }
}
