using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search.Schema;

namespace AkkaKv.Tests.Search.Language;

/// <summary>Builds search requests and index definitions from space-separated text.</summary>
internal static class TestSearchRequestBuilder
{
    public static RequestArguments Of(string words) => new OwnedRequestArguments([.. words.Split(' ').Select(Encoding.UTF8.GetBytes)]).View;

    public static IndexDefinition Define(string words) => IndexDefinitionParser.Parse(Of($"FT.CREATE idx {words}"));
}
