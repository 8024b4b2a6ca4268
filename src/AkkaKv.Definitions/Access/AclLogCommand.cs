using System.Globalization;
using System.Text;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Access;

/// <summary>ACL LOG [count | RESET]: the latest refusals, the last one first.</summary>
internal static class AclLogCommand
{
    private const long DefaultCount = 10;

    /// <summary>Runs ACL LOG against the given access control.</summary>
    /// <param name="access">The access control that holds the log.</param>
    /// <param name="request">The arguments of ACL LOG.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="reply">The writer that receives the reply.</param>
    public static void Run(AccessControl access, in RequestArguments request, long nowMs, ReplyWriter reply)
    {
        AclLog log = access.Log;
        long count = DefaultCount;
        if (request.Count > 3)
        {
            AclReplies.RefuseCount(request, reply);
            return;
        }

        if (request.Count == 3)
        {
            if (Ascii.EqualsIgnoreCase(request[2], "RESET"u8))
            {
                log.Clear();
                reply.Ok();
                return;
            }

            if (!DecimalNumber.TryParse(request[2], out count))
            {
                reply.Error(CommonErrorReplies.NotAnInteger);
                return;
            }
        }

        int shown = (int)Math.Clamp(count, 0, log.Entries.Count);
        reply.Array(shown);
        for (int i = 0; i < shown; i++)
        {
            Write(reply, log.Entries[i], nowMs, access.RepliesAsRedis8);
        }
    }

    private static void Write(ReplyWriter reply, AclLogEntry entry, long nowMs, bool asRedis8)
    {
        reply.Map(asRedis8 ? 10 : 7);
        reply.Field("count"u8, entry.Count);
        reply.Bulk("reason"u8);
        reply.Bulk(entry.Reason switch
        {
            AclDenialReason.Key => "key"u8,
            AclDenialReason.Channel => "channel"u8,
            AclDenialReason.Database => "database"u8,
            AclDenialReason.Login => "auth"u8,
            AclDenialReason.Certificate => "tls-cert"u8,
            _ => "command"u8,
        });
        reply.Bulk("context"u8);
        reply.Bulk(entry.Origin switch
        {
            AclRequestOrigin.Transaction => "multi"u8,
            AclRequestOrigin.Script => "lua"u8,
            _ => "toplevel"u8,
        });
        reply.Field("object"u8, AclByteStringConverter.Bytes(entry.Object));
        reply.Field("username"u8, AclByteStringConverter.Bytes(entry.User));
        reply.Bulk("age-seconds"u8);
        WriteAge(reply, Math.Max(0, nowMs - entry.AtMs) / 1000.0);
        reply.Field("client-info"u8, entry.Client);
        if (asRedis8)
        {
            reply.Field("entry-id"u8, entry.Id);
            reply.Field("timestamp-created"u8, entry.CreatedAtMs);
            reply.Field("timestamp-last-updated"u8, entry.AtMs);
        }
    }

    private static void WriteAge(ReplyWriter reply, double seconds)
    {
        if (reply.RespVersion == 3)
        {
            reply.Double(seconds);
        }
        else
        {
            reply.Bulk(seconds.ToString("0.###", CultureInfo.InvariantCulture));
        }
    }
}
