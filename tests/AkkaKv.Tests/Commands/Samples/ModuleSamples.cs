namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands that Redis has in modules.</summary>
internal static class ModuleSamples
{
    public static readonly CommandSample[] All =
        [.. JsonSamples.All, .. BloomSamples.All, .. CuckooSamples.All, .. CountMinSamples.All, .. TopKSamples.All, .. TDigestSamples.All,
            .. VectorSetSamples.All, .. SearchSamples.All];
}
