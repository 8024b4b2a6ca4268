using System.Buffers.Text;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Protocol;

namespace AkkaKv.Router.Merging;

/// <summary>
/// Merges the FT.INFO replies of several masters, using the first reply as a template and combining the statistics of all. Entries keep their order and types,
/// because some clients read them by position.
/// </summary>
/// <remarks>Counts and sizes are added up, so a word counts once for each shard that has it. The progress is that of the slowest shard.</remarks>
internal static class IndexInfoMerge
{
    /// <summary>
    /// The FT.INFO entries whose values are nested statistics to be merged. All other nested entries belong to the index definition, where a user-chosen name
    /// could be mistaken for a statistic.
    /// </summary>
    private static readonly string[] Nested = ["cursor_stats", "Index Errors"];

    private static readonly string[] DefinitionFields = ["index_name", "index_options", "index_definition", "attributes", "stopwords_list"];

    /// <summary>Whether two masters' FT.INFO replies describe the same index definition.</summary>
    public static bool HaveSameDefinition(ByteBuffer left, ByteBuffer right) => DefinitionOf(left).SequenceEqual(DefinitionOf(right));

    public static void Write(List<ByteBuffer> replies, ByteBuffer output) =>
        WriteItems(replies.ConvertAll(reply => (ReadOnlyMemory<byte>)reply.Array.AsMemory(0, reply.Length)), isMap: true, output);

    private static IEnumerable<string> DefinitionOf(ByteBuffer reply) => ReplyMerge.Slices(reply).Chunk(2)
        .Where(entry => DefinitionFields.Contains(Encoding.Latin1.GetString(TextOf(entry[0].Span))))
        .Select(entry => Encoding.Latin1.GetString(entry[^1].Span));

    /// <summary>Merges the corresponding parts of the masters' FT.INFO replies, each a map or a list of maps, and writes the result.</summary>
    private static void WriteItems(List<ReadOnlyMemory<byte>> values, bool isMap, ByteBuffer output)
    {
        var items = values.ConvertAll(value => ReplyMerge.Elements(value.Span).ConvertAll(range => value[range]));
        if (values.Exists(value => value.Span[0] is not ((byte)'*' or (byte)'%')) || items.Exists(others => others.Count != items[0].Count))
        {
            output.Write(values[0].Span);
            return;
        }

        output.Write(values[0].Span[..(values[0].Span.IndexOf((byte)'\n') + 1)]);
        for (var i = 0; i < items[0].Count; i++)
        {
            var column = items.ConvertAll(row => row[i]);
            if (!isMap)
            {
                WriteItems(column, isMap: true, output);
            }
            else if (i % 2 == 1)
            {
                WriteEntry(Encoding.Latin1.GetString(TextOf(items[0][i - 1].Span)), column, output);
            }
            else
            {
                output.Write(column[0].Span);
            }
        }
    }

    private static void WriteEntry(string name, List<ReadOnlyMemory<byte>> values, ByteBuffer output)
    {
        if (name == "field statistics" || Nested.Contains(name))
        {
            WriteItems(values, isMap: Nested.Contains(name), output);
        }
        else if (ShardQueryProtocol.AdditiveInfoFields.Contains(name))
        {
            WriteNumber(values[0].Span[0], values.Sum(NumberOf), output);
        }
        else if (name.EndsWith("_avg", StringComparison.Ordinal))
        {
            WriteNumber(values[0].Span[0], values.Average(NumberOf), output);
        }
        else if (name is "percent_indexed" or "indexing")
        {
            output.Write((name == "indexing" ? values.MaxBy(NumberOf) : values.MinBy(NumberOf)).Span);
        }
        else
        {
            output.Write(values.FirstOrDefault(value => !TextOf(value.Span).SequenceEqual("N/A"u8), values[0]).Span);
        }
    }

    /// <summary>The content of a RESP string or number, without its framing.</summary>
    private static ReadOnlySpan<byte> TextOf(ReadOnlySpan<byte> value) =>
        value is [(byte)'$', not (byte)'-', ..] ? value[(value.IndexOf((byte)'\n') + 1)..^2] : value[1..^2];

    private static double NumberOf(ReadOnlyMemory<byte> value) => Utf8Parser.TryParse(TextOf(value.Span), out double number, out _) ? number : 0;

    private static void WriteNumber(byte type, double number, ByteBuffer output)
    {
        var reply = new ReplyWriter(new OutputBuffer()) { RespVersion = type == ',' ? 3 : 2 };
        if (type == ':')
        {
            reply.Integer((long)number);
        }
        else
        {
            reply.Double(number);
        }

        output.Write(reply.Output.ToArray());
        reply.Output.Clear();
    }
}
