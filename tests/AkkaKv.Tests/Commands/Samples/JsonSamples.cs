namespace AkkaKv.Tests.Commands.Samples;

/// <summary>Samples of the commands on JSON documents.</summary>
internal static class JsonSamples
{
    public static readonly CommandSample[] All = [];
}
