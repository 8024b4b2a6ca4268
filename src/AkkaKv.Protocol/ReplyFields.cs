namespace AkkaKv.Protocol;

/// <summary>Writes an entry of a map reply: its name as a bulk string, then its value.</summary>
public static class ReplyFields
{
    /// <summary>Writes a field with an integer.</summary>
    public static void Field(this ReplyWriter reply, ReadOnlySpan<byte> name, long value)
    {
        reply.Bulk(name);
        reply.Integer(value);
    }

    /// <summary>Writes a field with a bulk string.</summary>
    public static void Field(this ReplyWriter reply, ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        reply.Bulk(name);
        reply.Bulk(value);
    }

    /// <summary>Writes a field with a text, as a bulk string in UTF-8.</summary>
    public static void Field(this ReplyWriter reply, ReadOnlySpan<byte> name, string value)
    {
        reply.Bulk(name);
        reply.Bulk(value);
    }
}
