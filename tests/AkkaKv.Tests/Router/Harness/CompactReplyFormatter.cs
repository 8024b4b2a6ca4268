using AkkaKv.Protocol;

namespace AkkaKv.Tests.Router.Harness;

/// <summary>Shows replies briefly: strings and numbers as they are, <c>nil</c>, errors by their code, and arrays in brackets.</summary>
internal static class CompactReplyFormatter
{
    public static string Of(RespValue reply) => reply.Kind switch
    {
        RespKind.Null => "nil",
        RespKind.Error => "-" + reply.Text.Split(' ')[0],
        RespKind.Array or RespKind.Map or RespKind.Set or RespKind.Push => $"[{string.Join(' ', reply.Items.Select(Of))}]",
        _ => reply.Text,
    };
}
