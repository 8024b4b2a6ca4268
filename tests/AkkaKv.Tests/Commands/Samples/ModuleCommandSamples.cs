namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands that Redis has in modules.</summary>
internal static class ModuleCommandSamples
{
    public static readonly CommandSample[] All =
        [.. JsonCommandSamples.All, .. BloomCommandSamples.All, .. CuckooCommandSamples.All, .. CountMinCommandSamples.All, .. TopKCommandSamples.All,
            .. TDigestCommandSamples.All, .. TimeSeriesCommandSamples.All,
            .. VectorSetCommandSamples.All, .. SearchCommandSamples.All];
}
