using System.Buffers;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Schema;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Search.Aggregation;

/// <summary>An index whose aggregations the test runs step by step. Blanks separate the arguments of a line, except between backticks.</summary>
internal sealed class AggregationFixture : IDisposable
{
    private readonly TestNode _node = new();

    public AggregationFixture(string schema) => Index = new SearchIndex(IndexDefinitionParser.Parse(ArgumentsOf("FT.CREATE i " + schema)), _node.Store);

    public SearchIndex Index { get; }

    public CursorTable Cursors { get; set; } = new(randomSeed: 1);

    public static RequestArguments ArgumentsOf(string line) => new OwnedRequestArguments([.. Split(line).Select(Encoding.Latin1.GetBytes)]).View;

    /// <summary>Encodes a one-dimensional FLOAT64 vector as a command argument. It is wrapped in backticks, because one of its bytes may be a space.</summary>
    public static string Vector(int component) => $"`{Encoding.Latin1.GetString(BitConverter.GetBytes(component + 0.0))}`";

    /// <summary>Runs all steps of an aggregation, and parses the reply that they have written.</summary>
    public static RespValue Run(Func<ReplyWriter, IEnumerable<WorkYieldPoint>> start, int respVersion = 2)
    {
        var reply = new ReplyWriter(new OutputBuffer()) { RespVersion = respVersion };
        _ = start(reply).Count();
        (byte[] bytes, int position) = (reply.Output.ToArray(), 0);
        Assert.Equal(ParseStatus.Ok, new ReplyReader().Read(bytes, ref position, out RespValue value));
        Assert.Equal(bytes.Length, position);
        return value;
    }

    /// <summary>Formats a RESP2 aggregation reply as "count: name=value name=[item item]; …".</summary>
    public static string Show(RespValue reply) => $"{reply[0].Integer}: " + string.Join("; ", reply.Items.Skip(1).Select(row =>
        string.Join(' ', row.Items.Chunk(2).Select(pair => $"{pair[0].Text}={ShowValue(pair[1])}"))));

    /// <summary>Runs a command whose first argument is the key that it changes.</summary>
    public void Write(string line)
    {
        string[] command = Split(line);
        Assert.False(_node.Do(command).IsError);
        Index.Refresh(Encoding.Latin1.GetBytes(command[1]), _node.NowMs);
    }

    public AggregateRequest Parse(string line) =>
        AggregateRequest.Parse(ArgumentsOf("FT.AGGREGATE i " + line), Index.Definition, new(DefaultDialect: 2), Cursors, "ada");

    public QueryExecutionContext ScopeOf(ReplyWriter? reply = null, SlotFilter? slots = null) =>
        new() { NowMs = _node.NowMs, Reply = reply ?? new ReplyWriter(new OutputBuffer()), Slots = slots };

    public RespValue Answer(string line, int respVersion = 2) => Run(reply => Parse(line).Answer(Index, ScopeOf(reply)), respVersion);

    /// <summary>Runs an aggregation, and returns its reply as <see cref="Show"/> formats it, or the error.</summary>
    public string Ask(string line)
    {
        try
        {
            return Show(Answer(line));
        }
        catch (SearchException error)
        {
            return error.Message;
        }
    }

    public byte[] PartOf(string line)
    {
        var part = new ArrayBufferWriter<byte>();
        _ = Parse(line).AnswerPart(Index, ScopeOf(), part).Count();
        return part.WrittenSpan.ToArray();
    }

    public RespValue Merge(string line, params IEnumerable<byte[]> parts) =>
        Run(reply => Parse(line).Merge([.. parts.Select(part => (ReadOnlyMemory<byte>)part)], ScopeOf(reply)));

    public void Dispose()
    {
        Index.Dispose();
        _node.Dispose();
    }

    private static string[] Split(string line) =>
        [.. line.Split('`').SelectMany((piece, i) => i % 2 == 1 ? [piece] : piece.Split(' ', StringSplitOptions.RemoveEmptyEntries))];

    private static string ShowValue(RespValue value) =>
        value.IsNull ? "nil" : value.Kind == RespKind.Array ? $"[{string.Join(' ', value.Items.Select(ShowValue))}]" : value.Text;
}
