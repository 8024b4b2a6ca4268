using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace AkkaKv.Simulation.Tests;

public sealed class AssertionTests
{
    [Theory]
    [InlineData("AkkaKv.Keyspace.dll")]
    [InlineData("AkkaKv.Modules.dll")]
    [InlineData("AkkaKv.Network.dll")]
    [InlineData("AkkaKv.Scripting.dll")]
    public void The_tested_build_has_its_assertions(string assembly)
    {
        using var image = new PEReader(File.OpenRead(Path.Combine(AppContext.BaseDirectory, assembly)));
        var metadata = image.GetMetadataReader();

        Assert.Contains("Assert", metadata.MemberReferences.Select(member => metadata.GetString(metadata.GetMemberReference(member).Name)));
    }
}
