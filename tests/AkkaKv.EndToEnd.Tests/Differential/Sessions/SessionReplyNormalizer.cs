using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Differential.Sessions;

/// <summary>Removes server-specific parts from a reply: ids, addresses, versions and hash table order.</summary>
internal static class SessionReplyNormalizer
{
    private static readonly string[] ClientFields = ["name", "db", "sub", "psub", "ssub", "user", "resp"];

    /// <summary>Reduces a reply to the part that must be identical on the two servers being compared.</summary>
    public static string Essence(DifferentialTestCommand request, RespFrame reply, ClientIdTranslator ids)
    {
        RespValue value = reply.Value;
        string line = string.Join(' ', request.Arguments.Select(Encoding.Latin1.GetString));
        if (value.IsError || reply.Text == "+QUEUED\r\n")
        {
            if (line == "EXEC now")
            {
                return value.Text.Split(' ')[0];
            }

            // Cut this CLIENT TRACKING error off before it names the existing key prefix. If several existing prefixes overlap with the new one, the two
            // servers may name different ones.
            return reply.Text.Split("with an existing prefix")[0];
        }

        return (char)reply.Bytes[0] + line switch
        {
            _ when ServerScenarios.Reports.Contains(line) || request.Name == "DUMP" || line == "MODULE LIST" => value.IsNull ? "null" : "",
            "CLIENT ID" or "CLIENT GETREDIR" => ids.NameOf(value.Integer),
            "CLIENT TRACKINGINFO" => $"{value[1]} {ids.NameOf(value[3].Integer)} {Sorted(value[5])}",
            "UNSUBSCRIBE" or "PUNSUBSCRIBE" or "SUNSUBSCRIBE" when value.Items.Count == 3 => $"{value[0]} {value[1].IsNull} {value[2]}",
            _ when request.Name == "HELLO" => string.Join(
                ' ', value.Items.Chunk(2).Where(pair => pair[0].Text is not ("id" or "version" or "modules")).Select(pair => $"{pair[0]}={pair[^1]}")),
            _ when line == "CLIENT INFO" || line.StartsWith("CLIENT LIST", StringComparison.Ordinal) => Clients(value.Text, ids),
            _ when request.Name == "PUBSUB" && line.Contains("CHANNELS", StringComparison.Ordinal) => Sorted(value),
            _ => reply.Text,
        };
    }

    private static string Sorted(RespValue list) => string.Join(' ', list.Items.Select(item => item.Text).Order(StringComparer.Ordinal));

    private static string Clients(string lines, ClientIdTranslator ids) =>
        string.Join(' ', lines.Split(' ', '\n').Select(field => field.Split('=')).Select(field => field switch
    {
        ["redir", var id] => $"redir={ids.NameOf(long.Parse(id, CultureInfo.InvariantCulture))}",
        ["flags", var flags] => $"flags={string.Concat(flags.Where("PtB".Contains).Order())}",
        [var name, var value] when ClientFields.Contains(name) => $"{name}={value}",
        _ => null,
    }).OfType<string>());
}
