namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on Bloom filters.</summary>
internal static class BloomSamples
{
    public static readonly CommandSample[] All = [];
}
