using AkkaKv.Search.Expressions;
using AkkaKv.Search.Schema;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Search.Expressions;

/// <summary>Tests the FILTER option of FT.CREATE.</summary>
[Collection(AllocationTestCollection.Name)]
public sealed class DocumentFilterTests : IDisposable
{
    private readonly TestNode _node = new();

    public DocumentFilterTests()
    {
        _node.Do("HSET", "hash", "years", "17", "name", "Ada");
        _node.Do("JSON.SET", "json", "$", """{"years":17,"name":"Ada","tags":["a"],"ok":true}""");
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(DocumentType.Hash, "@age > 16 && lower(@name) == 'ada'", true)]
    [InlineData(DocumentType.Hash, "@age > 17", false)]
    [InlineData(DocumentType.Hash, "startswith(@__key, 'ha')", true)]
    [InlineData(DocumentType.Hash, "!(@gone == 1)", true)]
    [InlineData(DocumentType.Hash, "@gone == 1 || @age == 17", true)]
    [InlineData(DocumentType.Json, "@age == 17 || @gone == 1", true)]
    [InlineData(DocumentType.Json, "@gone + 1 > 0 || @age == 17", true)]
    [InlineData(DocumentType.Hash, "startswith(@gone, 'a') || @age == 17", true)]
    [InlineData(DocumentType.Hash, "@gone == 1 || @age == 1", false)]
    [InlineData(DocumentType.Hash, "@gone != 1", false)]
    [InlineData(DocumentType.Hash, "@name + 1 > @gone || @age == 17", false)]
    [InlineData(DocumentType.Hash, "@age / 0 > 1", true)]
    [InlineData(DocumentType.Hash, "!exists(@gone)", true)]
    [InlineData(DocumentType.Json, "@age == 17 && @__key == 'json'", true)]
    [InlineData(DocumentType.Json, @"@\$\.ok && contains(@\$\.tags, 'a')", true)]
    [InlineData(DocumentType.Json, "@name == 'Ada'", false)]
    public void A_document_is_accepted_if_the_expression_is_true_and_nothing_is_allocated_for_it(DocumentType type, string expression, bool expected)
    {
        DocumentFilter filter = DocumentFilter.Of(new IndexDefinition
        {
            Name = "i",
            On = type,
            Filter = expression,
            Fields = [new NumericField { Number = 0, Name = "age", Identifier = type == DocumentType.Json ? "$.years" : "years" }],
        })!;
        bool Accepts() => filter.Accepts(_node.Store[0], _node.Store[0].Find(type == DocumentType.Json ? "json"u8 : "hash"u8), _node.NowMs);

        Assert.Equal(expected, Accepts());
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() => Accepts()));
    }
}
