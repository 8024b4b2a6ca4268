using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli;

/// <summary>How replies are printed.</summary>
internal enum ReplyFormat
{
    /// <summary>With types, numbered items, quotes and escapes.</summary>
    Readable,

    /// <summary>The values' own bytes, one value on each line.</summary>
    Raw,

    /// <summary>JSON on one line.</summary>
    Json,
}

/// <summary>Writes replies byte for byte as redis-cli does, because scripts parse its output.</summary>
internal sealed class ReplyFormatter(Stream output)
{
    /// <summary>Strings are quoted in pieces of this size, so that a large value needs no copy of four times its length.</summary>
    private const int PieceBytes = 16 * 1024;

    private readonly StringBuilder _quoted = new();

    /// <summary>Writes a reply without the line end that follows it.</summary>
    public void Write(RespValue reply, ReplyFormat format)
    {
        switch (format)
        {
            case ReplyFormat.Readable:
                WriteReadable(reply, indent: 0);
                break;
            case ReplyFormat.Raw:
                WriteRaw(reply);
                break;
            default:
                WriteJson(reply);
                break;
        }
    }

    private static bool IsAggregate(RespValue reply) => reply.Kind is RespKind.Array or RespKind.Map or RespKind.Set or RespKind.Push;

    private static int ItemsPerEntry(RespValue reply) => reply.Kind == RespKind.Map ? 2 : 1;

    private static bool HasSeveralLines(RespValue reply) =>
        reply.Items.Count > ItemsPerEntry(reply) || (reply.Items is [.., var last] && HasSeveralLines(last));

    private void WriteReadable(RespValue reply, int indent)
    {
        if (reply.Items.Count > 0)
        {
            WriteNumbered(reply, indent);
            return;
        }

        if (reply.Kind == RespKind.Bulk)
        {
            WriteQuoted(reply.Bytes);
            return;
        }

        Put(reply.Kind switch
        {
            RespKind.Null => "(nil)",
            RespKind.Error => "(error) ",
            RespKind.Integer => "(integer) ",
            RespKind.Double => "(double) ",
            RespKind.BigNumber => "(big number) ",
            RespKind.Array => "(empty array)",
            RespKind.Map => "(empty hash)",
            RespKind.Set => "(empty set)",
            RespKind.Push => "(empty push)",
            _ => "",
        });
        WriteScalar(reply);
    }

    private void WriteNumbered(RespValue reply, int indent)
    {
        var count = reply.Items.Count / ItemsPerEntry(reply);
        var width = count.ToString(CultureInfo.InvariantCulture).Length;
        var mark = reply.Kind switch { RespKind.Map => "# ", RespKind.Set => "~ ", _ => ") " };
        var inner = indent + width + mark.Length;
        for (var entry = 0; entry < count; entry++)
        {
            if (entry > 0)
            {
                BreakLine(indent);
            }

            Put((entry + 1).ToString(CultureInfo.InvariantCulture).PadLeft(width) + mark);
            WriteReadable(reply[entry * ItemsPerEntry(reply)], inner);
            if (reply.Kind == RespKind.Map)
            {
                var value = reply[(2 * entry) + 1];
                Put(" => ");
                if (HasSeveralLines(value))
                {
                    BreakLine(inner);
                }

                WriteReadable(value, inner);
            }
        }
    }

    private void WriteRaw(RespValue reply)
    {
        WriteScalar(reply);
        Put(reply.IsError ? "\n" : "");
        for (var i = 0; i < reply.Items.Count; i++)
        {
            Put(i == 0 ? "" : i % ItemsPerEntry(reply) == 0 ? "\n" : " ");
            WriteRaw(reply[i]);
        }
    }

    private void WriteJson(RespValue reply)
    {
        switch (reply.Kind)
        {
            case RespKind.Null:
                Put("null");
                break;
            case RespKind.Boolean:
                Put(reply.Integer == 1 ? "true" : "false");
                break;
            case RespKind.Integer or RespKind.Double or RespKind.BigNumber:
                WriteScalar(reply);
                break;
            case var _ when IsAggregate(reply):
                WriteJsonItems(reply);
                break;
            default:
                Put(reply.IsError ? "error:" : "");
                WriteJsonString(reply.Bytes);
                break;
        }
    }

    private void WriteJsonItems(RespValue reply)
    {
        var isMap = reply.Kind == RespKind.Map;
        Put(isMap ? "{" : "[");
        for (var i = 0; i < reply.Items.Count; i++)
        {
            var isName = isMap && i % 2 == 0;
            var quote = isName && reply[i].Kind is not (RespKind.Bulk or RespKind.SimpleString or RespKind.Verbatim or RespKind.Error) ? "\"" : "";
            Put(i == 0 ? "" : isMap && !isName ? ":" : ",");
            Put(quote);
            WriteJson(reply[i]);
            Put(quote);
        }

        Put(isMap ? "}" : "]");
    }

    /// <summary>Bytes above ASCII pass unchanged, also if they are not UTF-8. A JSON library would replace those.</summary>
    private void WriteJsonString(ReadOnlySpan<byte> bytes)
    {
        const string Special = "\"\\\n\f\r\t\b";
        const string Escapes = "\"\\nfrtb";
        Put("\"");
        foreach (var value in bytes)
        {
            if (value >= ' ' && value is not ((byte)'"' or (byte)'\\'))
            {
                output.WriteByte(value);
            }
            else
            {
                Put(Special.IndexOf((char)value) is >= 0 and var index ? $"\\{Escapes[index]}" : $"\\u{value:x4}");
            }
        }

        Put("\"");
    }

    private void WriteQuoted(ReadOnlySpan<byte> bytes)
    {
        Put("\"");
        for (var start = 0; start < bytes.Length; start += PieceBytes)
        {
            InlineArgumentQuoting.Append(_quoted.Clear(), bytes.Slice(start, Math.Min(PieceBytes, bytes.Length - start)));
            Put(_quoted.ToString(1, _quoted.Length - 2));
        }

        Put("\"");
    }

    /// <summary>Writes the plain value. A null or an aggregate has none.</summary>
    private void WriteScalar(RespValue reply)
    {
        output.Write(reply.Kind == RespKind.Double ? reply.DoubleDigits : reply.Bytes);
        Put(reply.Kind is RespKind.Integer ? reply.Text : reply.Kind is RespKind.Boolean ? reply.ToString() : "");
    }

    private void BreakLine(int indent) => Put("\n".PadRight(1 + indent));

    private void Put(string ascii)
    {
        foreach (var letter in ascii)
        {
            output.WriteByte((byte)letter);
        }
    }
}
