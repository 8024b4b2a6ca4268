namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on cuckoo filters.</summary>
internal static class CuckooSamples
{
    public static readonly CommandSample[] All = [];
}
