using System.Text;
using Akka.Actor;
using AkkaKv.Actors.Upgrade;
using AkkaKv.Cluster;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes the messages between sentinels: AkkaKv's own, and Redis's on <c>__sentinel__:hello</c>. Each must be refused, or decode to a value that survives a
/// round trip. The input's first byte selects the kind of message.
/// </summary>
internal sealed class SentinelHelloFuzzTarget : IFuzzTarget
{
    public const string TargetName = "hello";

    private static readonly string[] Manifests = ["sentinel-hello/3", "candidacy-notice/1", "vote-request/2", "vote-reply/1", "replica-forgotten/1"];

    private readonly ActorSystem _system = InterNodeMessageCatalog.Start();
    private readonly SentinelMessageSerializer _serializer;

    public SentinelHelloFuzzTarget() => _serializer = new SentinelMessageSerializer((ExtendedActorSystem)_system);

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["mymaster", "\x08mymaster", "\xFF\xFF\xFF\xFF\x07", "\xFF\xFF\xFF\xFF\x0F", "\x80\x80\x80\x80\x80", "\0\0\0\0",
        "127.0.0.1", ",", "127.0.0.1,26379,", "mymaster,127.0.0.1,6379,0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random)
    {
        if (random.Next(4) == 0)
        {
            string greeting =
                $"127.0.0.1,{random.Next(70_000)},{new string('a', 40)},{random.Next()},mymaster,10.0.0.1,{random.Next(70_000)},{random.NextInt64()}";
            return [(byte)Manifests.Length, .. Encoding.Latin1.GetBytes(greeting)];
        }
        (object message, string manifest) = InterNodeMessageCatalog.Examples(random).ElementAt(random.Next(Manifests.Length));
        return [(byte)Array.IndexOf(Manifests, manifest), .. _serializer.ToBinary(message)];
    }

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        if (input.Length == 0)
        {
            return;
        }

        int choice = input[0] % (Manifests.Length + 1);
        if (choice == Manifests.Length)
        {
            Greet(Encoding.Latin1.GetString(input.AsSpan(1)));
            return;
        }
        string manifest = Manifests[choice];
        object message;
        try
        {
            message = _serializer.FromBinary(input[1..], manifest);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or FormatException)
        {
            return;
        }
        object again = _serializer.FromBinary(_serializer.ToBinary(message), manifest);
        if (!again.Equals(message))
        {
            throw new FuzzFindingException($"{message} was encoded and decoded to {again}");
        }
    }

    private static void Greet(string payload)
    {
        if (RedisSentinelHello.Parse(payload) is not { } greeting)
        {
            return;
        }

        if (RedisSentinelHello.Parse(greeting.ToString()) != greeting)
        {
            throw new FuzzFindingException($"'{payload}' was read as '{greeting}', which is read as something else");
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _system.Terminate().Wait(TimeSpan.FromSeconds(20));
}
