using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests that the example commands in the manual really return the replies that the manual shows.</summary>
public sealed class DocumentationExampleTests
{
    [Theory]
    [InlineData("arrays.md")]
    [InlineData("json-and-filters.md")]
    [InlineData("search.md")]
    [InlineData("search-aggregation.md")]
    [InlineData("search-text.md")]
    [InlineData("time-series.md")]
    [InlineData("vector-sets.md")]
    public void A_page_shows_real_replies(string name)
    {
        using var page = new StreamReader(typeof(DocumentationExampleTests).Assembly.GetManifestResourceStream(name)!);
        string[] lines = page.ReadToEnd().Split('\n');
        using var node = new TestNode();
        var shown = lines.Zip(lines[1..]).Where(pair => pair.First.StartsWith("> ", StringComparison.Ordinal)).ToList();

        var real = shown.Select(pair => (pair.First, Reply: Show(node.Do(Words(pair.First[2..]))))).ToList();

        Assert.NotEmpty(shown);
        Assert.Equal(shown.Select(pair => $"{pair.First}: {pair.Second}"), real.Select(pair => $"{pair.First}: {pair.Reply}"));
    }

    private static string Show(RespValue reply) => reply.Kind switch
    {
        RespKind.Array => string.Join(", ", reply.Items.Select(Show)),
        RespKind.Null or RespKind.Error => reply.ToString(),
        _ => reply.Text,
    };

    /// <summary>Splits a command line into words at spaces, except inside single quotes.</summary>
    private static string[] Words(string line) =>
        [.. line.Split('\'').SelectMany((part, index) => index % 2 == 1 ? [part] : part.Split(' ', StringSplitOptions.RemoveEmptyEntries))];
}
