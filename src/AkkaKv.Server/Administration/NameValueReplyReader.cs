using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>Extracts named fields from INFO replies and from arrays of alternating names and values.</summary>
internal static class NameValueReplyReader
{
    /// <summary>A field of a reply with alternating names and values; empty if there is none of that name.</summary>
    public static string Field(this RespValue reply, string name) => reply.Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name)?[^1].Text ?? "";

    /// <summary>The fields of a section of INFO.</summary>
    public static Dictionary<string, string> InfoFields(this RespValue info) => info.Text.Split("\r\n")
        .Where(line => line.Contains(':'))
        .ToDictionary(line => line[..line.IndexOf(':')], line => line[(line.IndexOf(':') + 1)..], StringComparer.Ordinal);
}
