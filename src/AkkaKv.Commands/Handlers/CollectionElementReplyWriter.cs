using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Values;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers;

/// <summary>Writes collection elements, such as list items or set members, to replies.</summary>
internal static class CollectionElementReplyWriter
{
    /// <summary>Writes a collection element as a bulk string.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Bulk(this ReplyWriter reply, CollectionElement element)
    {
        if (element.IsInteger)
        {
            reply.BulkInteger(element.Integer);
        }
        else
        {
            reply.Bulk(element.Text);
        }
    }
}
