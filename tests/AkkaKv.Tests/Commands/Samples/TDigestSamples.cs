namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on t-digests.</summary>
internal static class TDigestSamples
{
    public static readonly CommandSample[] All = [];
}
