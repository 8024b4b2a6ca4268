namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on count-min sketches.</summary>
internal static class CountMinSamples
{
    public static readonly CommandSample[] All = [];
}
