using AkkaKv.Definitions;
using AkkaKv.Engine.Ownership;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>
/// CLIENT MAINT_NOTIFICATIONS ON|OFF [MOVING-ENDPOINT-TYPE type], a command of Redis's commercial servers that many libraries send when they connect. The
/// endpoint type is ignored: clients get the addresses that the nodes announce.
/// </summary>
internal sealed class MaintNotificationsCommand(SlotOwnership ownership)
{
    private static readonly byte[][] EndpointTypes = ["internal-ip"u8.ToArray(), "external-ip"u8.ToArray(), "internal-fqdn"u8.ToArray(),
        "external-fqdn"u8.ToArray(), "none"u8.ToArray()];

    public void Run(CommandContext context)
    {
        bool wants = context.IsWord(2, "ON"u8);
        bool hasType = context.Args.Count == 5 && context.IsWord(3, "MOVING-ENDPOINT-TYPE"u8);
        if ((!wants && !context.IsWord(2, "OFF"u8)) || (context.Args.Count > 3 && !hasType))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (hasType && !Array.Exists(EndpointTypes, type => context.IsWord(4, type)))
        {
            context.Reply.Error("ERR the endpoint type is one of internal-ip, external-ip, internal-fqdn, external-fqdn and none"u8);
        }
        else if (wants && context.Reply.RespVersion < 3)
        {
            context.Reply.Error("ERR CLIENT MAINT_NOTIFICATIONS needs RESP3 (HELLO 3)"u8);
        }
        else
        {
            // Do not enable slot move notifications for a client that is connected through a router. Such a client never sees hash slots, and gets its
            // maintenance notifications from the router.
            ownership.Notices.Set(context.Session, wants && !context.Session.IsRouted);
            context.Reply.Ok();
        }
    }
}
