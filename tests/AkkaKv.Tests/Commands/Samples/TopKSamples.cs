namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on top-k lists.</summary>
internal static class TopKSamples
{
    public static readonly CommandSample[] All = [];
}
