using System.Text;
using AkkaKv.Cluster;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>Fuzzes Redis's messages on <c>__sentinel__:hello</c>. Each must be refused, or decode to a value that survives a round trip.</summary>
internal sealed class SentinelHelloFuzzTarget : IFuzzTarget
{
    public const string TargetName = "hello";

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words => ["mymaster", "127.0.0.1", ",", "127.0.0.1,26379,", "mymaster,127.0.0.1,6379,0"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) => Encoding.Latin1.GetBytes(
        $"127.0.0.1,{random.Next(70_000)},{new string('a', 40)},{random.Next()},mymaster,10.0.0.1,{random.Next(70_000)},{random.NextInt64()}");

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        string payload = Encoding.Latin1.GetString(input);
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
    public void Dispose()
    {
        // The parser has no state.
    }
}
