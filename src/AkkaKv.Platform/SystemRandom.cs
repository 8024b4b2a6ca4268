using System.Security.Cryptography;

namespace AkkaKv.Platform;

/// <summary>The operating system's random numbers.</summary>
public sealed class SystemRandom : IRandomSource
{
    private SystemRandom()
    {
    }

    /// <summary>The shared instance of the operating system's random source.</summary>
    public static SystemRandom Instance { get; } = new();

    /// <inheritdoc/>
    public void Fill(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);
}
